(ns tidemark.chaos.faults-test
  (:require [clojure.test :refer [deftest is]]
            [tidemark.chaos.faults :as faults]
            [tidemark.chaos.generator :as generator]
            [tidemark.chaos.mishaps :as mishaps]))

(def ^:private three ["n1" "n2" "n3"])
(def ^:private five (conj three "n4" "n5"))

(defn- aimed
  "The parts of a fault if n2 leads."
  [name nodes seed]
  (faults/aimed (faults/named name) nodes "n2" (generator/random seed 0)))

(deftest a-pair-strikes-the-leader-and-another-node
  (doseq [seed (range 20)
          :let [[one other] (aimed "kill+stall" three seed)]]
    (is (= [:kill ["n2"] :stall] [(:kind one) (:nodes one) (:kind other)]))
    (is (#{["n1"] ["n3"]} (:nodes other)))))

(deftest only-a-majority-has-to-go-on
  (is (= [] (faults/survivors (aimed "kill+cut" three 1) three)))
  (is (= 3 (count (faults/survivors (aimed "kill+cut" five 1) five))))
  (is (= ["n1" "n3"] (faults/survivors (aimed "kill-leader" three 1) three))))

(deftest a-node-with-a-wrong-clock-has-to-go-on
  (is (= three (faults/survivors (aimed "clock-ahead" three 1) three))))

(deftest each-fault-that-is-drawn-can-be-struck-and-named
  (doseq [fault (concat faults/listed (for [seed (range 200)] (faults/draw (generator/random seed 0))))]
    (is (= fault (faults/named (:name fault))))
    (is (every? #(get-method mishaps/strike! (:kind %)) (:parts fault)))))

(deftest an-unknown-name-is-refused
  (is (thrown-with-msg? Exception #"no fault named kill\+tea" (faults/named "kill+tea"))))
