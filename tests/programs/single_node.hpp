#pragma once

#include "glomers/message.hpp"
#include "tests/catch.hpp"
#include "tests/common/process.hpp"

namespace glomers {

/// A program in the build directory that runs as the only node.
struct SingleNode : Process {
  explicit SingleNode(const std::string& program, std::vector<std::string> arguments = {})
      : Process((arguments.insert(arguments.begin(), BUILD "/" + program), arguments)) {
    REQUIRE(request({{"type", "init"}, {"node_id", "n0"}, {"node_ids", {"n0"}}}).at("type") ==
            "init_ok");
  }

  /// Returns the body of the next message that the node sends.
  Json request(Json body) {
    body["msg_id"] = 1;
    write(to_line({"c1", "n0", body}) + '\n');
    return parse_message(read_line()).body;
  }
};

}  // namespace glomers
