(ns tidemark.chaos.copies-test
  "The checkers of two sites pass a good history, and find each kind of fault in a bad one."
  (:require [clojure.test :refer [are deftest]]
            [tidemark.chaos.told :as told]
            [tidemark.chaos.workload.copies :as copies]))

(defn- findings
  [verdict]
  (set (for [[name value] verdict :when (:some value)] name)))

(defn- judged
  "Values 1 and 2 were acknowledged, 3 was stored without an ack, and 4 was refused. The copy holds the given values."
  [values & {:keys [queue? mirror? first-seq left state] :or {first-seq 1 left 0}}]
  (let [in (fn [stream & events] (map #(assoc % :stream stream) (flatten events)))
        stored (fn [from values] (apply told/stored (map-indexed (fn [i value] [(+ from i) "O.set.0" value]) values)))]
    (findings (copies/check-copy {:name "C" :mirror? mirror?} {:name "O" :queue? queue?}
                                 (told/history (in "O" (told/call 0 :add 1 [1 1]) (told/call 0 :add 2 [2 2])
                                                   (told/call 0 :add 3 :info nil) (told/call 1 :add 4 :fail nil)
                                                   (stored 1 [1 2 3]) (told/call 9 :info nil {:state {:messages left}}))
                                               (in "C" (stored first-seq values)
                                                   (told/call 9 :info nil {:sources [(merge {:name "O" :lag 0} state)]})))))))

(deftest a-copy-of-a-work-queue-holds-each-acked-value-once-and-in-order
  (are [expected values] (= expected (judged values :queue? true))
    #{} [1 2 3]
    #{} [1 2]
    #{:lost} [1 3]
    #{:duplicated} [1 2 2]
    #{:reordered} [2 1]
    #{:unexpected} [1 2 4]))

(deftest a-copy-equals-its-origin-and-a-mirror-keeps-the-sequences
  (are [expected found] (= expected found)
    #{} (judged [1 2 3] :mirror? true)
    #{} (judged [1 2 3] :first-seq 2)
    #{:different} (judged [1 2])
    #{:different} (judged [1 2 3] :mirror? true :first-seq 2)))

(deftest nothing-is-left-to-copy-at-the-end
  (are [expected found] (= expected found)
    #{:undrained} (judged [1 2 3] :queue? true :left 1)
    #{:lagging} (judged [1 2 3] :state {:lag 1})
    #{:lagging} (judged [1 2 3] :state {:error {:code 500}})
    #{:lagging} (judged [1 2 3] :state {:name "another"})))

(deftest a-copy-admits-an-outage-and-resumes-after-it
  (are [expected f value] (= expected (findings (copies/check-outages [(told/fault f value 0)])))
    #{} :contact {:seconds 10 :active 1e10}
    #{} :contact {:seconds 10 :active -1}
    #{:false-contact} :contact {:seconds 10 :active 1e9}
    #{:stuck} :stuck {:after "cut"}))
