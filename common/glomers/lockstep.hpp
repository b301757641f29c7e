#pragma once

// Lockstep is the protocol in which eddy runs a node's process in virtual time. The process reads
// no clock, and does nothing between steps. Node::run() implements it; applications never see it.
//
// eddy sets the environment variable below. Each item is then one line on the node's standard input
// or output. Times are nanoseconds on the node's own clock, and ^^ is the character `mark`.
//
//   eddy:  SEED OFFSET           the seed of Node::random(), and the wall clock at time 0
//   node:  ^^ready DECLARATION   a JSON object with the fields of Declaration and Guarantees
//
// For each step:
//
//   eddy:  NOW RECEIVED MESSAGE  the arguments of Node::deliver()
//      or  NOW                   the argument of Node::advance()
//   node:  MESSAGE               any number of times
//          ^^done DUE            when its next timer is due; empty if it has none
//      or  ^^broken INVARIANT    after an InvariantError; the node then exits

#include <string_view>

#include "glomers/declaration.hpp"
#include "glomers/json.hpp"

namespace glomers {

NLOHMANN_JSON_SERIALIZE_ENUM(CrashTolerance, {{CrashTolerance::none, "none"},
                                              {CrashTolerance::survivors, "survivors"},
                                              {CrashTolerance::durable, "durable"}})

namespace lockstep {

/// eddy looks for this name in a program's file to find out whether it supports the protocol.
inline constexpr const char* variable = "GLOMERS_LOCKSTEP_V1";

/// ASCII's record separator, which JSON text cannot contain.
inline constexpr char mark = '\x1e';

inline constexpr std::string_view ready = "ready ";
inline constexpr std::string_view done = "done ";
inline constexpr std::string_view broken = "broken ";

}  // namespace lockstep
}  // namespace glomers
