add_executable(txn_rw_register main.cpp)
target_link_libraries(txn_rw_register PRIVATE glomers::causal_broadcast)

add_executable(serializable_txn_rw_register serializable_main.cpp)
target_link_libraries(serializable_txn_rw_register PRIVATE glomers::shared_log)

add_executable(naive_txn_rw_register naive.cpp)
target_link_libraries(naive_txn_rw_register PRIVATE glomers::common)

add_executable(simple_txn_rw_register simple.cpp)
target_link_libraries(simple_txn_rw_register PRIVATE glomers::common)
