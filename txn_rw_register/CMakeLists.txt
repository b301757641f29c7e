glomers_node(txn_rw_register txn_rw_register.cpp WORKLOAD txn-rw-register
  LIBS glomers::replication)
naive_node(naive_txn_rw_register)
