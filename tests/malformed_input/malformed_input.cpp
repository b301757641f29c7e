// Feeds a node arbitrary lines from clients and from other nodes. Whatever the lines contain, no
// invariant may break, and a rejected message must change nothing.
//
// The first line of an input is the name of a solution. Every other line is either a message, or a
// number of milliseconds by which the clock advances. OWN stands for the node's incarnation id.
//
// inputs/SOLUTION is the only list of the messages that a solution accepts. These files are
// libFuzzer's seed corpus, so add a line there for each new kind of message.

#include <algorithm>
#include <fstream>
#include <sstream>

#include "glomers/kv_models.hpp"
#include "glomers/testing.hpp"
#include "tests/malformed_input/solutions.hpp"

using namespace glomers;

namespace {

struct NodeUnderTest {
  explicit NodeUnderTest(const Install& install) : node(install) {
    node.use("lin-kv", lin_kv_model());
    node.use("seq-kv", seq_kv_model(Random(1)));
  }

  std::vector<Message> take_output() {
    std::vector<Message> output;
    for (const char* dest : {"n0", "n1", "n2", "c0", "c1", "c9"})
      for (Message& message : node.take_sent_to(dest)) output.push_back(std::move(message));
    return output;
  }

  TestNode node;
};

std::string text_of(const std::vector<Message>& messages) {
  std::string text;
  for (const Message& message : messages) text += to_line(message) + '\n';
  return text;
}

/// Detects a rejected message that has had an effect. Two nodes get the same messages, except that
/// whenever the first node rejects a message, the second node gets an empty message instead. Their
/// output must be identical.
class Twins {
 public:
  explicit Twins(const Install& install) : first_(install), second_(install) {}

  void deliver(const std::string& src, Json body) {
    if (!body.contains("in_reply_to")) body["msg_id"] = ++last_msg_id_;
    first_.node.deliver(src, body);
    std::vector<Message> output = first_.take_output();
    const auto is_rejection = [&](const Message& reply) {
      return reply.in_reply_to() == last_msg_id_ && reply.type() == "error";
    };
    const auto rejection = std::find_if(output.begin(), output.end(), is_rejection);
    if (rejection != output.end()) {
      const RpcError error = RpcError::from_body(rejection->body);
      ensure(error.definite(), "a node rejects bad input with a definite error", error.what());
      output.erase(rejection);
      body = {{"type", body["type"]}};
    }
    second_.node.deliver(src, body);
    compare(output, second_.take_output());
  }

  void advance(Time span) {
    first_.node.advance(span);
    second_.node.advance(span);
    compare(first_.take_output(), second_.take_output());
  }

  const std::string& incarnation() const { return incarnation_; }

 private:
  void compare(const std::vector<Message>& output, const std::vector<Message>& expected) {
    ensure(text_of(output) == text_of(expected), "a rejected message changes nothing", "\n",
           text_of(output), "instead of\n", text_of(expected));
    for (const Message& message : output)
      if (message.type() == "replicate") incarnation_ = message.body.at("from").dump();
  }

  NodeUnderTest first_;
  NodeUnderTest second_;
  std::int64_t last_msg_id_ = 0;
  std::string incarnation_ = "0";  ///< a placeholder until the node reveals its id
};

/// Repeats the requests of c1 in the solution's stored input. The replies show the node's state,
/// even if libFuzzer has removed every read from the current input.
void reveal_state(Twins& twins, const std::string& solution) {
  std::ifstream stored(INPUTS "/" + solution);
  ensure(stored.is_open(), "each solution has a file in inputs/", solution);
  for (std::string line; std::getline(stored, line);) {
    const Json message = Json::parse(line, nullptr, false);
    if (message.is_object() && message.at("src") == "c1") twins.deliver("c9", message.at("body"));
  }
}

void run(std::istream& input, const std::string& solution) {
  Twins twins(solutions.at(solution));
  for (std::string line; std::getline(input, line);) {
    for (std::size_t at; (at = line.find("OWN")) != std::string::npos;)
      line.replace(at, 3, twins.incarnation());
    const Json json = Json::parse(line, nullptr, false);
    if (json.is_number()) {
      twins.advance(from_ms(std::clamp(json.get<double>(), 0.0, 10'000.0)));
      continue;
    }
    try {
      const Message message = parse_message(line);
      twins.deliver(message.src, message.body);
    } catch (const std::invalid_argument&) {  // not a message
    }
  }
  twins.advance(10s);
  reveal_state(twins, solution);
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  std::istringstream input(std::string(data, data + size));
  std::string name;
  std::getline(input, name);
  if (solutions.contains(name)) run(input, name);
  return 0;
}
