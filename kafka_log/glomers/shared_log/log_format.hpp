#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "glomers/body.hpp"

// The values that a SharedLog stores in lin-kv and sends to other nodes. Each has a to_json(), and
// a from_json() that throws malformed-request.

namespace glomers::shared_log {

/// All keys of the log begin with this. Applications may use any others.
inline const std::string log_key_prefix = "shared-log/";

/// Commands that one node submitted together. A page holds many batches, and is sent many times,
/// so in JSON the fields have no names: ["session", number, [command, ...]].
struct CommandBatch {
  std::string session;      ///< identifies an incarnation of a node
  std::int64_t number = 0;  ///< within the session; the first is 1
  std::vector<Json> commands;

  auto id() const { return std::tie(session, number); }
};

/// Successive batches of the log. Pages are numbered from 0.
using Page = std::vector<CommandBatch>;

/// A page is closed once it has this size. Larger pages cost bytes, because each append sends the
/// open page twice. Smaller ones cost messages, because each page is stored and read by itself.
constexpr std::size_t page_bytes = 640;

/// Successive pages of the log. The last one is *open*: the log may have more batches in that page.
/// The others are *closed*, and never change.
struct Segment {
  std::int64_t first_page = 0;
  std::vector<Page> pages = {Page()};  ///< never empty
  std::size_t writer = 0;              ///< the index of the node that appended last

  std::int64_t open_page() const { return first_page + std::ssize(pages) - 1; }
  auto end() const { return std::pair(open_page(), pages.back().size()); }
  const Page& page(std::int64_t number) const {
    return pages.at(static_cast<std::size_t>(number - first_page));
  }
  /// Returns the pages from this number on, or else the open page.
  Segment from_page(std::int64_t number) const;
};

using Sessions = std::map<std::string, std::int64_t>;  ///< the number of the last batch of each

/// The state after all pages before `open_page`, and possibly a part of that one.
struct LogSnapshot {
  std::int64_t open_page = 0;
  Sessions sessions;
  Json state;
};

void to_json(Json& json, const CommandBatch& batch);
void to_json(Json& json, const Segment& segment);
void to_json(Json& json, const LogSnapshot& snapshot);

void from_json(const Json& json, CommandBatch& out);
void from_json(const Json& json, Segment& out);
void from_json(const Json& json, LogSnapshot& out);

}  // namespace glomers::shared_log
