#pragma once

#include <map>
#include <string>

#include "broadcast/broadcast.hpp"
#include "g_counter/g_counter.hpp"
#include "glomers/testing.hpp"
#include "kafka_log/kafka_log.hpp"
#include "tests/examples/durable_broadcast/durable_broadcast.hpp"
#include "txn_rw_register/serializable.hpp"
#include "txn_rw_register/txn_rw_register.hpp"
#include "unique_ids/unique_ids.hpp"

namespace glomers {

// The handlers of these classes capture `this`, so the classes must not be movable.
template <class... Types>
constexpr bool is_any_movable = (std::is_move_constructible_v<Types> || ...);
static_assert(!is_any_movable<UniqueIds, Broadcast, DurableBroadcast, GCounter, KafkaLog,
                              CausalTransactions, SerializableTransactions, TestNode, TestCluster>);

/// The solutions, by the names of their binaries. An input's first line selects a solution by name.
inline const std::map<std::string, Install> solutions = {
    {"unique_ids", install<UniqueIds>()},
    {"broadcast", install<Broadcast>()},
    {"durable_broadcast", install<DurableBroadcast>()},
    {"g_counter", install<GCounter>()},
    {"kafka_log", install<KafkaLog>()},
    {"txn_rw_register", install<CausalTransactions>()},
    {"serializable_txn_rw_register", install<SerializableTransactions>()}};

}  // namespace glomers
