#pragma once

#include <cstdint>
#include <deque>
#include <optional>
#include <set>
#include <utility>
#include <variant>
#include <vector>

#include "glomers/body.hpp"
#include "glomers/random.hpp"
#include "glomers/time.hpp"

namespace raft {

using namespace glomers;

using ServerId = std::size_t;  ///< a server's position in the list of all
using Term = std::int64_t;
using Index = std::int64_t;  ///< a position in the log; the first entry has 1
using Round = std::int64_t;  ///< counts a leader's reads; replies repeat it to confirm them

/// An entry of the log. A leader's first one has no command (null).
struct Entry {
  Term term = 0;
  Json command = nullptr;
};

inline void to_json(Json& json, const Entry& entry) {
  json = {entry.term, entry.command};
}

inline void from_json(const Json& json, Entry& entry) {
  std::tie(entry.term, entry.command) = read_value<std::pair<Term, Json>>(json, "entry");
}

// The two remote procedure calls of figure 2, each as a request and a reply. A reply says
// everything that its receiver needs, so replies may be late, lost or duplicated.

struct RequestVote {
  static constexpr const char* type = "request_vote";
  Term term = 0;
  Index last_log_index = 0;
  Term last_log_term = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(RequestVote, term, last_log_index, last_log_term)

struct Vote {
  static constexpr const char* type = "vote";
  Term term = 0;
  bool granted = false;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Vote, term, granted)

/// Without entries it is a heartbeat.
struct AppendEntries {
  static constexpr const char* type = "append_entries";
  Term term = 0;
  Index prev_log_index = 0;  ///< of the entry before `entries`
  Term prev_log_term = 0;
  std::vector<Entry> entries;
  Index leader_commit = 0;
  Round round = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(AppendEntries, term, prev_log_index, prev_log_term, entries,
                                   leader_commit, round)

struct Appended {
  static constexpr const char* type = "appended";
  Term term = 0;
  bool success = false;
  Index index = 0;  ///< the last entry that matches; after a rejection, the one to retry from
  Round round = 0;
};
NLOHMANN_DEFINE_TYPE_NON_INTRUSIVE(Appended, term, success, index, round)

using RaftMessage = std::variant<RequestVote, Vote, AppendEntries, Appended>;

/// One server of Raft: figure 2 of Ongaro and Ousterhout, "In Search of an Understandable Consensus
/// Algorithm (Extended Version)", 2014.
///
/// It is a state machine without input and output. The caller passes in messages, and calls
/// advance() when next_due() is reached. After each call it carries out take_output().
class Raft {
 public:
  enum class Role { follower, candidate, leader };

  /// Outputs must be carried out one after the other, and each in this order.
  struct Output {
    Json record;  ///< to be stored before the rest, unless it is null
    std::vector<std::pair<ServerId, RaftMessage>> messages;  ///< to be sent
    std::vector<Json> committed;                             ///< commands to be applied
    std::vector<Json> reads;  ///< ids of reads that may now be served from the applied state
  };

  Raft(ServerId self, std::size_t server_count, Random random, Time now);

  /// After a restart: takes what was stored before, record by record.
  void restore(const Json& record);

  void receive(ServerId from, const RaftMessage& message, Time now);
  void advance(Time now);
  Time next_due() const { return due_; }

  /// Appends a command if this server is the leader. It will be committed unless another server
  /// becomes the leader before.
  bool propose(Json command, Time now);

  /// Starts a linearizable read if this server is the leader. Its id appears in Output::reads
  /// unless the server loses its leadership first.
  bool read(Json id, Time now);

  Output take_output();

  Role role() const { return role_; }
  Term term() const { return current_term_; }
  std::optional<ServerId> leader() const { return leader_; }  ///< of this term, if known

 private:
  void handle(ServerId from, const RequestVote& request);
  void handle(ServerId from, const Vote& vote);
  void handle(ServerId from, const AppendEntries& request);
  void handle(ServerId from, const Appended& reply);

  bool has_leader() const;
  void follow(std::optional<ServerId> leader);
  void enter_term(Term term);
  void start_election();
  void lead_if_elected();
  void replicate();
  void send_entries(ServerId to);
  void advance_commit_index();
  void confirm_reads();

  void vote(Term term, std::optional<ServerId> candidate);
  void append(Entry entry);
  void delete_from(Index index);
  Index last_index() const { return static_cast<Index>(log_.size()) - 1; }
  const Entry& entry(Index index) const { return log_.at(static_cast<std::size_t>(index)); }
  void send(ServerId to, RaftMessage message) { output_.messages.emplace_back(to, message); }

  const ServerId self_;
  const std::size_t server_count_;
  Random random_;
  Time now_;
  Output output_;

  // Persistent state.
  Term current_term_ = 0;
  std::optional<ServerId> voted_for_;
  std::vector<Entry> log_ = {{}};  ///< begins with an entry of term 0 that all servers have
  bool is_changed_ = false;        ///< since the last record
  Index unchanged_to_ = 0;         ///< the log has been recorded up to here

  // Volatile state.
  Index commit_index_ = 0;
  Index last_applied_ = 0;
  Role role_ = Role::follower;
  std::optional<ServerId> leader_;
  Time due_{0};              ///< a leader's next heartbeat, or the next election
  Time leader_heard_at_{0};  ///< when the leader's last message came
  std::set<ServerId> votes_;

  // A leader's, by server.
  std::vector<Index> next_index_;   ///< of the next entry to send
  std::vector<Index> match_index_;  ///< up to here the server's log is known to agree
  std::vector<Time> heard_at_;      ///< when its last reply came
  std::vector<Round> acked_round_;  ///< the latest round that it has replied to

  Round round_ = 0;
  std::deque<std::pair<Round, Json>> pending_reads_;  ///< with their ids, oldest first
};

}  // namespace raft
