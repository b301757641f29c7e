#pragma once

#include <string>
#include <string_view>

#include "tests/eddy/check/history.hpp"

namespace eddy {

/// Reads an EDN value, such as Maelstrom's results.edn, as the JSON that eddy writes. Keywords and
/// symbols become strings, without a colon and a closing question mark; so do map keys of any other
/// type. Lists, vectors and sets become arrays. Tags are dropped. Throws HistoryError.
Json read_edn(std::string_view text);

/// Whether a history is Maelstrom's history.edn rather than JSON.
bool is_edn_history(std::string_view text);

/// Rewrites a history.edn as a history.jsonl. Ops without an index are numbered. Throws
/// HistoryError.
std::string json_lines(std::string_view edn_history);

}  // namespace eddy
