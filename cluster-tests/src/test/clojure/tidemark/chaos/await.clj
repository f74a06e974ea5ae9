(ns tidemark.chaos.await
  "Waiting for conditions, never longer than a bound.")

(def ^:private pause-millis 100)

(def patience
  "By how much all bounds are longer than usual: more than once on a machine that others use."
  (atom 1))

(defn patient
  "A bound on a time, made longer by the patience."
  [bound]
  (* @patience bound))

(defn now
  "Seconds of a clock that only runs forward."
  []
  (/ (System/nanoTime) 1e9))

(defn attempt
  "The value of (f), nil where it throws."
  [f]
  (try (f) (catch Exception _ nil)))

(defn until
  "Asks (f) again and again until it answers something true, and returns that; nil after that many seconds, times the
  patience. What it throws counts as no."
  [seconds f]
  (let [deadline (+ (now) (patient seconds))]
    (loop []
      (or (attempt f)
          (when (< (now) deadline)
            (Thread/sleep (long pause-millis))
            (recur))))))

(defn until!
  "As until, but throws, saying what was waited for, what (f) threw last, and what (state) shows then."
  ([what seconds f] (until! what seconds f (constantly nil)))
  ([what seconds f state]
   (let [thrown (volatile! nil)]
     (or (until seconds #(try (f) (catch Exception e (vreset! thrown (str e)) nil)))
         (throw (ex-info (str what ": not within " (patient seconds) " s") {:state (attempt state) :thrown @thrown}))))))
