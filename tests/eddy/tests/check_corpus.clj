; Recomputes the verdicts in corpus.tar.xz with Maelstrom's own checkers, and prints those that
; differ. test_corpus.cpp describes the format. In this directory, run:
;
;   tar -xOf corpus.tar.xz | java -cp path/to/maelstrom.jar clojure.main check_corpus.clj

(System/setProperty "java.awt.headless" "true")
(require '[cheshire.core :as json] '[jepsen.checker :as checker] '[jepsen.history :as history]
         '[jepsen.tests.kafka :as kafka] '[clojure.walk :as walk] 'maelstrom.core)

(defn as-jepsen
  "Returns an operation's value as Maelstrom's client records it. Only an ok has a result."
  [f argument ok? result]
  (case f
    "echo" (if ok? {:echo result} argument)
    "send" (let [[k message] argument] [[:send k (if ok? [result message] message)]])
    "poll" [(if ok? [:poll result] [:poll])]
    "txn" (mapv #(update % 0 keyword) (if ok? result argument))
    ("generate" "read") (when ok? result)
    argument))

(defn events [[f argument final? process invoked-at completed-at outcome result]]
  (for [[type time] [[:invoke invoked-at] [(keyword outcome) completed-at]]]
    {:type type, :time time, :process process, :f (keyword f), :final? final?
     :value (as-jepsen f argument (= type :ok) result)}))

(defn check [{:strs [workload ops]} model]
  (let [test {:name "corpus", :start-time "0", :concurrency 10, :sub-via #{:assign}
              :consistency-models [(keyword model)]}
        checker (:checker ((maelstrom.core/workloads (keyword workload)) test))]
    (try (checker/check checker test (history/history (sort-by :time (mapcat events ops))) {})
         (catch Throwable error {:valid? (str "unknown: " error)}))))

(defn agrees? [{:strs [name metrics] :as labelled} [model valid?]]
  (let [{latencies :stable-latencies :as result} (check labelled model)
        measured {"stable-p50-ms" (get latencies 0.5), "stable-max-ms" (get latencies 1)}]
    (or (and (= valid? (true? (:valid? result))) (or (nil? metrics) (= metrics measured)))
        (println name model "has" valid? metrics "but Maelstrom says" (:valid? result) measured))))

(defn parse [line] ; Elle needs its integers to be longs
  (walk/postwalk #(if (instance? Integer %) (long %) %) (json/parse-string-strict line)))

; Plots, reports and logs have no part in a verdict.
(def junk (doto (java.io.File/createTempFile "corpus" nil) .deleteOnExit))
(doseq [output [#'kafka/plot-unseen! #'kafka/plot-realtime-lags! #'kafka/render-order-viz!
                #'elle.core/write-cycles! #'elle.viz/plot-analysis! #'jepsen.store/path!
                #'clojure.tools.logging/log*]]
  (alter-var-root output (constantly (constantly junk))))

(println "Checking the corpus, which takes a minute or two.")
(let [results (for [labelled (map parse (line-seq (java.io.BufferedReader. *in*)))
                    verdict (labelled "valid")]
                (agrees? labelled verdict))
      agreed (count (filter true? results))]
  (println agreed "of" (count results) "verdicts agree")
  (System/exit (if (and (pos? agreed) (= agreed (count results))) 0 1)))
