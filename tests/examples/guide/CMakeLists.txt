# The programs that common/README.md quotes. Each must pass its workload.
set(programs first gossip ask_peers tickets registers log_counter)
set(workloads echo g-set g-set unique-ids lin-kv g-counter)
foreach(program workload IN ZIP_LISTS programs workloads)
  add_executable(guide_${program} ${program}.cpp)
  target_link_libraries(guide_${program} PRIVATE glomers::replication test_options)
  add_dependencies(slow_tests guide_${program})
  slow_test(guide.${program} eddy test -w ${workload} --bin $<TARGET_FILE:guide_${program}>
    --simulate --strict --seed 1 --seeds 5 --node-count 3 --concurrency 2n --rate 20 --time-limit 5
    --latency 10)
endforeach()
