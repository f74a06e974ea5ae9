(ns tidemark.chaos.main
  "The command line, see cluster-tests/chaos."
  (:require [clojure.java.io :as io]
            [clojure.pprint :as pprint]
            [clojure.string :as string]
            [tidemark.chaos.await :as await]
            [tidemark.chaos.checker :as checker]
            [tidemark.chaos.client :as client]
            [tidemark.chaos.cluster :as cluster]
            [tidemark.chaos.disk :as disk]
            [tidemark.chaos.faults :as faults]
            [tidemark.chaos.generator :as generator]
            [tidemark.chaos.groups :as groups]
            [tidemark.chaos.history :as history]
            [tidemark.chaos.measure :as measure]
            [tidemark.chaos.nemesis :as nemesis]
            [tidemark.chaos.preload :as preload]
            [tidemark.chaos.runner :as runner]
            [tidemark.chaos.site-faults :as site-faults]
            [tidemark.chaos.sites :as sites]
            [tidemark.chaos.suite :as suite]
            [tidemark.chaos.table :as table]
            [tidemark.chaos.workload.copies :as copies])
  (:import (java.io File)
           (java.time LocalTime)
           (java.time.temporal ChronoUnit)))

(defn- show-findings
  "Prints what isn't as it should be."
  [stream verdicts]
  (doseq [[name verdict] verdicts
          :when (not (true? (:valid? verdict)))]
    (println "FAIL" stream (clojure.core/name name))
    (pprint/pprint verdict)))

(defn- judge
  "Judges a history and prints what was found. Returns a result for each stream: its :row, and what it counts."
  [fault whole]
  (vec (for [[stream history verdicts] (pmap #(let [history (history/of-stream whole %)] [% history (suite/check history)])
                                             (history/streams whole))]
         (do (show-findings stream verdicts)
             {:row (table/row fault stream history verdicts)
              :passed (count (filter (comp true? :valid?) (vals verdicts)))
              :failed (count (remove (comp true? :valid?) (vals verdicts)))
              :lost (reduce + (map #(checker/found % :lost) (vals verdicts)))}))))

(defn- history-file
  ^File [directory {:keys [name]} seed]
  (io/file directory "histories" (str name "-" seed ".edn")))

(defn- show-abort
  "Prints why a test was aborted, and saves its history so far."
  [name e file]
  (println "FAIL" name "comes to no end:" (ex-message e))
  (pprint/pprint (dissoc (ex-data e) :history))
  (when-let [history (:history (ex-data e))]
    (history/write! file history)))

(defn- strike
  "Runs the test of one fault, keeps its history, and judges it. Returns results."
  [{:keys [directory cluster layout]} fault seed]
  (println)
  (println (str "-- " (:name fault) ", seed " seed ", at " (.truncatedTo (LocalTime/now) ChronoUnit/SECONDS)))
  (if-let [missing (nemesis/missing fault cluster)]
    (do (println "left out:" missing)
        [{:row (table/skipped fault missing) :skipped 1}])
    (let [file (history-file directory fault seed)
          began (await/now)]
      (try
        (let [history (runner/run-test! cluster (suite/chaos-test fault seed (keys (:nodes cluster)) layout))
              _ (history/write! file history)
              results (judge fault history)]
          (doseq [{:keys [row]} results]
            (println (string/join " | " (map (fn [column cell] (str column " " cell)) (rest table/columns) (rest row)))))
          (println (format "   %d events, %.0f s, leader %s" (count history) (- (await/now) began) (:leader (measure/story history))))
          results)
        (catch Exception e
          (show-abort (:name fault) e file)
          [{:row (table/broken fault (ex-message e)) :failed 1 :broken? true}])))))

(defn- strike-each
  "Strikes with each [fault seed] while (go-on?). A test that comes to no end is the last: its fault may not have been lifted."
  [context plan go-on?]
  (reduce (fn [results [fault seed]]
            (if (and (go-on?) (not-any? :broken? results))
              (into results (strike context fault seed))
              (reduced results)))
          []
          plan))

(defn- last-line
  "Prints what a run ends with; returns the exit code."
  [passed failed skipped]
  (println (str passed " passed, " failed " failed" (when (pos? skipped) (str ", " skipped " skipped"))))
  (if (zero? failed) 0 1))

(defn- report
  "Prints the table and the last line; returns the exit code."
  [results]
  (println)
  (run! println (table/lines (map :row results)))
  (apply last-line (for [kind [:passed :failed :skipped]]
                     (reduce + (map #(kind % 0) results)))))

(defn- words
  "The parts of a list with commas."
  [text]
  (some-> text (string/split #",")))

(defn- create-neighbours!
  [{:keys [nodes] :as cluster} layout]
  (let [connections (client/connect (cluster/nodes cluster))]
    (try
      (groups/create-neighbours! (map connections (keys nodes)) (count nodes) layout)
      (finally (client/disconnect! connections)))))

(defn- closing
  "Calls (f) and then (close), even if the program is interrupted."
  [close f]
  (let [closed (delay (close))
        hook (Thread. #(deref closed))]
    (.addShutdownHook (Runtime/getRuntime) hook)
    (try
      (f)
      (finally
        @closed
        (.removeShutdownHook (Runtime/getRuntime) hook)))))

(defn- with-cluster
  "Calls (f context) with a running cluster and takes that down afterwards, whatever happens."
  [{:keys [directory server from nodes groups java network patience pace unsynced?]} f]
  (reset! await/patience (parse-long (or patience "1")))
  (let [layout (or (groups/layouts (or groups "own")) (throw (ex-info (str "not understood: --groups " groups) {})))
        shares? (some #{:shared} layout)
        _ (when (and shares? (= "1" nodes))
            (throw (ex-info "a single node doesn't tell which streams share a group" {})))
        directory (io/file directory)
        cluster (-> (cluster/make {:directory directory
                                   :program server
                                   :first-program from
                                   :network network
                                   :count (parse-long (or nodes "3"))
                                   :javas (words java)
                                   :disks? (disk/permitted? directory)
                                   :library (preload/library directory)})
                    (assoc :unsynced? unsynced? :pace (parse-long (or pace "1"))))]
    (closing #(cluster/close! cluster)
             (fn []
               (cluster/start-all! cluster)
               (f {:directory directory
                   :layout layout
                   :cluster (assoc cluster :neighbours (when shares? (create-neighbours! cluster layout)))})))))

(defn- quick
  [options]
  (let [chosen (remove (set (map faults/named (words (:except options))))
                       (or (seq (mapv faults/named (words (:faults options)))) faults/listed))]
    (with-cluster options
      #(report (strike-each % (map vector chosen (iterate inc (parse-long (:seed options "1")))) (constantly true))))))

(defn- soak
  [{:keys [minutes seed] :as options}]
  (let [first-seed (or (some-> seed parse-long) (rem (System/currentTimeMillis) 1000000000))
        deadline (+ (await/now) (* 60 (parse-long (or minutes "60"))))
        plan (for [seed (iterate inc first-seed)]
               [(faults/draw (generator/random seed -2)) seed])]
    (println "first seed" first-seed)
    (with-cluster options
      (fn [context] (report (strike-each context plan #(< (await/now) deadline)))))))

(defn- red
  "Cuts the power of nodes whose syncs did nothing for a moment: something acked must be lost, and be missed."
  [options]
  (with-cluster (assoc options :unsynced? true)
    (fn [{:keys [cluster] :as context}]
      (let [results (when (:breakable? cluster) (strike context (faults/named "power-all") 1))
            lost (reduce + (keep :lost results))]
        (cond
          (or (nil? results) (some :skipped results)) (do (println "left out: it needs a C compiler and loop mounts")
                                                          (last-line 0 0 1))
          (pos? lost) (do (println "expected red, and it is:" lost "acknowledged writes are missed")
                          (last-line 1 0 0))
          :else (do (println "expected red, but nothing was missed")
                    (last-line 0 1 0)))))))

(defn- judge-sites
  "Prints the verdicts on a history of two sites; returns the exit code."
  [history]
  (let [verdicts (copies/check history)
        valid (filter (comp true? :valid? val) verdicts)]
    (doseq [[name verdict] valid]
      (println "ok  " name (dissoc verdict :valid?)))
    (show-findings "sites" verdicts)
    (last-line (count valid) (- (count verdicts) (count valid)) 0)))

(defn- two-sites
  [{:keys [directory server hub edge nodes faults outage seed pace patience]}]
  (reset! await/patience (parse-long (or patience "1")))
  (let [seed (parse-long (or seed "1"))
        size (parse-long (or nodes "3"))
        plan (site-faults/plan (words faults) size)
        sites (sites/make directory {:hub (or hub server) :edge (or edge server)} size)
        file (history-file directory {:name "sites"} seed)]
    (closing #(sites/close! sites)
             #(try
                (sites/start! sites)
                (let [history (runner/run-test! {:nodes (sites/nodes sites) :pace (parse-long (or pace "1"))}
                                                {:seed seed
                                                 :streams (copies/streams sites)
                                                 :nemesis (site-faults/nemesis sites plan (parse-long (or outage "3")))})]
                  (history/write! file history)
                  (judge-sites history))
                (catch Exception e
                  (show-abort "sites" e file)
                  (last-line 0 1 0))))))

(defn- judge-file
  [file]
  (let [history (history/read! file)]
    (if (some (set (map :name copies/origins)) (history/streams history))
      (judge-sites history)
      (report (judge (faults/named (:fault (measure/story history))) history)))))

(def ^:private flags
  #{"--server" "--from" "--directory" "--network" "--nodes" "--groups" "--java" "--patience" "--pace" "--faults" "--except"
    "--minutes" "--seed" "--hub" "--edge" "--outage"})

(defn- options
  "--name value pairs as a map; throws for anything else."
  [words]
  (into {} (for [[flag value] (partition-all 2 words)]
             (if (and value (flags flag))
               [(keyword (subs flag 2)) value]
               (throw (ex-info (str "not understood: " flag) {}))))))

(defn run
  "Does what the command line says; returns the exit code."
  [[command & words]]
  (try
    (case command
      "quick" (quick (options words))
      "soak" (soak (options words))
      "red" (red (options words))
      "sites" (two-sites (options words))
      "judge" (judge-file (first words))
      (throw (ex-info (str "no command " command) {})))
    (finally
      (shutdown-agents))))
