#include "tests/catch.hpp"
#include "tests/eddy/examples/raft/raft.hpp"

namespace raft {
namespace {

/// One server of several. The test is the others, the clock, and the disk.
struct Server : Raft {
  explicit Server(std::size_t count = 3) : Raft(0, count, Random(1), 0s) {}

  template <class Body>
  void take(ServerId from, const Body& body) {
    receive(from, body, now);
  }

  /// The messages of one type that it has sent since the last call.
  template <class Body>
  std::vector<Body> sent() {
    std::vector<Body> bodies;
    for (const auto& [to, message] : take_output().messages)
      if (const auto* const body = std::get_if<Body>(&message)) bodies.push_back(*body);
    return bodies;
  }

  /// Its reply to a message.
  template <class Reply, class Body>
  Reply reply(ServerId from, const Body& body) {
    take_output();
    take(from, body);
    const auto replies = sent<Reply>();
    REQUIRE(replies.size() == 1);
    return replies[0];
  }

  void run_timer() {
    now = next_due();
    advance(now);
  }

  /// Server 1 votes for it.
  void lead() {
    run_timer();
    take(1, Vote{term(), true});
    REQUIRE(role() == Role::leader);
    take_output();
  }

  std::vector<Json> committed() { return take_output().committed; }

  Time now{0};
};

AppendEntries entries(Term term, Index prev, Term prev_term, std::vector<Entry> list,
                      Index commit = 0) {
  return {term, prev, prev_term, std::move(list), commit};
}

}  // namespace

// Elections. --------------------------------------------------------------------------------------

TEST_CASE("a server that hears no leader stands for election, and leads with a majority") {
  Server s(5);
  CHECK(s.next_due() >= 400ms);
  s.run_timer();
  CHECK(s.sent<RequestVote>().size() == 4);
  s.take(1, Vote{1, true});
  s.take(1, Vote{1, true});  // a duplicate
  s.take(2, Vote{1, false});
  CHECK(s.role() == Raft::Role::candidate);
  s.run_timer();
  CHECK(s.term() == 2);
  s.take(3, Vote{1, true});  // for the last election
  s.take(1, Vote{2, true});
  CHECK(s.role() == Raft::Role::candidate);
  s.take(2, Vote{2, true});
  CHECK(s.role() == Raft::Role::leader);
  CHECK(s.sent<AppendEntries>().size() == 4);
}

TEST_CASE("a server has one vote in each term, even if it restarts") {
  Server s;
  s.take(1, RequestVote{1, 0, 0});
  const Raft::Output output = s.take_output();
  CHECK(std::get<Vote>(output.messages.at(0).second).granted);
  Server restarted;
  restarted.restore(output.record);
  for (Server* const server : {&s, &restarted}) {
    CHECK_FALSE(server->reply<Vote>(2, RequestVote{1, 0, 0}).granted);
    CHECK(server->reply<Vote>(1, RequestVote{1, 0, 0}).granted);
    CHECK(server->reply<Vote>(2, RequestVote{2, 0, 0}).granted);
    CHECK_FALSE(server->reply<Vote>(1, RequestVote{1, 0, 0}).granted);
  }
}

TEST_CASE("nobody votes for a candidate whose log is behind") {
  Server s;
  s.take(1, entries(2, 0, 0, {{1, "a"}, {2, "b"}}));
  s.now += 400ms;
  CHECK_FALSE(s.reply<Vote>(1, RequestVote{3, 9, 1}).granted);
  CHECK_FALSE(s.reply<Vote>(1, RequestVote{4, 1, 2}).granted);
  CHECK(s.reply<Vote>(1, RequestVote{5, 2, 2}).granted);
  CHECK(s.reply<Vote>(1, RequestVote{6, 1, 3}).granted);
}

TEST_CASE("a candidate whose log is behind does not delay the next election") {
  Server s;
  s.take(1, entries(1, 0, 0, {{1, "a"}}));
  const Time due = s.next_due();
  s.now += 400ms;
  CHECK_FALSE(s.reply<Vote>(2, RequestVote{2, 0, 0}).granted);
  CHECK(s.term() == 2);
  CHECK(s.next_due() == due);
}

TEST_CASE("a server that hears its leader ignores candidates") {
  Server s;
  s.take(1, entries(1, 0, 0, {}));
  s.now += 399ms;
  s.take(2, RequestVote{9, 9, 9});
  CHECK(s.term() == 1);
  CHECK(s.leader() == ServerId{1});
}

TEST_CASE("a leader follows a higher term, and resigns if no majority replies") {
  Server s;
  s.lead();
  s.take(1, Appended{7, false, 0});
  CHECK(s.role() == Raft::Role::follower);
  CHECK(s.term() == 7);
  s.lead();
  for (int i = 0; i < 4; ++i) s.run_timer();
  CHECK(s.role() == Raft::Role::leader);
  s.run_timer();
  CHECK(s.role() == Raft::Role::follower);
}

// The log. ----------------------------------------------------------------------------------------

TEST_CASE("a command is committed once a majority has stored it") {
  Server s;
  CHECK_FALSE(s.propose("a", s.now));
  s.lead();
  CHECK(s.propose("a", s.now));
  const auto sent = s.sent<AppendEntries>();
  REQUIRE(sent.size() == 2);
  CHECK(sent[0].prev_log_index == 1);  // the leader's first entry, which has no command
  CHECK(sent[0].entries.size() == 1);
  s.take(1, Appended{1, true, 1});
  CHECK(s.committed() == std::vector<Json>{nullptr});
  s.take(1, Appended{1, true, 2});
  CHECK(s.committed() == std::vector<Json>{"a"});
  Server alone(1);
  alone.run_timer();
  alone.propose("a", alone.now);
  CHECK(alone.committed() == std::vector<Json>{nullptr, "a"});
}

TEST_CASE("entries of older terms are not committed by counting (figure 8)") {
  Server s;
  s.take(1, entries(1, 0, 0, {{1, "old"}}));
  s.run_timer();
  s.take(2, Vote{2, true});
  s.take(2, Appended{2, true, 1});
  CHECK(s.committed().empty());
  s.take(2, Appended{2, true, 2});
  CHECK(s.committed() == std::vector<Json>{"old", nullptr});
}

TEST_CASE("a follower takes entries that continue its log, and replaces those that conflict") {
  Server s;
  CHECK_FALSE(s.reply<Appended>(1, entries(1, 1, 1, {{1, "b"}})).success);
  CHECK(s.reply<Appended>(1, entries(1, 0, 0, {{1, "a"}, {1, "b"}, {1, "c"}}, 1)).index == 3);
  CHECK(s.reply<Appended>(1, entries(1, 0, 0, {{1, "a"}})).index == 1);  // late: changes nothing
  const Appended refused = s.reply<Appended>(2, entries(2, 2, 2, {}));
  CHECK_FALSE(refused.success);
  CHECK(refused.index == 1);  // what is committed is in every leader's log
  s.take(2, entries(2, 1, 1, {{2, "d"}}, 9));
  CHECK(s.committed() == std::vector<Json>{"d"});
}

TEST_CASE("a follower commits no further than the leader's message reaches") {
  Server s;
  s.take(1, entries(1, 0, 0, {{1, "a"}, {1, "b"}}));
  s.take(2, entries(2, 1, 1, {}, 2));
  CHECK(s.committed() == std::vector<Json>{"a"});
}

TEST_CASE("a leader goes back to where the logs agree") {
  Server s;
  s.take(1, entries(1, 0, 0, {{1, "a"}, {1, "b"}}));
  s.lead();
  const auto again = s.reply<AppendEntries>(2, Appended{2, false, 1});
  CHECK(again.prev_log_index == 1);
  CHECK(again.entries.size() == 2);
}

TEST_CASE("a follower that is far behind catches up in several messages") {
  Server s;
  s.lead();
  for (int i = 0; i < 10; ++i) s.propose(i, s.now);
  CHECK(s.reply<AppendEntries>(2, Appended{1, false, 0}).entries.size() == 8);
  CHECK(s.reply<AppendEntries>(2, Appended{1, true, 8}).entries.size() == 3);
}

TEST_CASE("a new leader forgets the match indexes of its last term") {
  Server s(5);
  const auto win_election = [&] {
    s.run_timer();
    for (const ServerId voter : {1, 2}) s.take(voter, Vote{s.term(), true});
  };
  win_election();
  for (const char* command : {"a", "b"}) s.propose(command, s.now);
  s.take(1, Appended{1, true, 3});
  s.take(4, entries(2, 0, 0, {{2, nullptr}}));
  win_election();
  s.take(2, Appended{3, true, 2});
  CHECK(s.committed().empty());
}

TEST_CASE("the records of all outputs restore the log") {
  Server s;
  Server restored;
  for (const AppendEntries& request :
       {entries(1, 0, 0, {{1, "a"}, {1, "b"}, {1, "c"}}), entries(2, 1, 1, {{2, "d"}}),
        entries(2, 2, 2, {{2, "e"}, {2, "f"}})}) {
    s.take(1, request);
    restored.restore(s.take_output().record);
  }
  restored.take(1, entries(2, 4, 2, {}, 4));
  CHECK(restored.committed() == std::vector<Json>{"a", "d", "e", "f"});
}

// Reads. ------------------------------------------------------------------------------------------

TEST_CASE("a read waits until a majority replies to a later message") {
  Server s;
  CHECK_FALSE(s.read("r", s.now));
  s.lead();
  s.take(1, Appended{1, true, 1, 0});
  CHECK(s.read("r", s.now));
  const Round round = s.sent<AppendEntries>().at(0).round;
  s.take(2, Appended{1, true, 1, round - 1});
  CHECK(s.take_output().reads.empty());
  s.take(2, Appended{1, true, 1, round});
  CHECK(s.take_output().reads == std::vector<Json>{"r"});
}

TEST_CASE("a new leader serves no read before its first entry is committed") {
  Server s;
  s.take(1, entries(1, 0, 0, {{1, "a"}}));
  s.lead();
  s.read("r", s.now);
  s.take(2, Appended{2, false, 0, 1});
  CHECK(s.take_output().reads.empty());
  s.take(2, Appended{2, true, 2, 1});
  CHECK(s.take_output().reads == std::vector<Json>{"r"});
}

TEST_CASE("a follower confirms only rounds of the current term") {
  Server s;
  CHECK(s.reply<Appended>(1, AppendEntries{2, 0, 0, {}, 0, 7}).round == 7);
  CHECK(s.reply<Appended>(1, AppendEntries{1, 0, 0, {}, 0, 9}).round == 0);
}

}  // namespace raft
