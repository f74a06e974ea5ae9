(ns tidemark.chaos.preload
  "A library that is preloaded into each node, and the switches by which it breaks the node's syncs and its wall clock; see
  preload.c."
  (:require [clojure.java.io :as io]
            [tidemark.chaos.await :as await]
            [tidemark.chaos.shell :as shell])
  (:import (java.io RandomAccessFile)
           (java.nio ByteBuffer ByteOrder)
           (java.nio.channels FileChannel$MapMode)))

(def ^:private offsets
  "As in struct switches."
  {:syncs 0 :sync-delay-millis 8 :clock-offset-seconds 16})

(def ^:private sync-modes {:work 0 :do-nothing 1 :fail 2})

(defn library
  "Compiles the library into a directory; nil if there is no C compiler."
  [directory]
  (let [source (io/file directory "preload.c")
        library (io/file directory "preload.so")]
    (spit source (slurp (io/resource "tidemark/chaos/preload.c")))
    (when (await/attempt #(shell/run! "cc" "-shared" "-fPIC" "-O1" "-o" library source "-ldl"))
      library)))

(defn switches
  "A node's switches, in a file."
  [file]
  (with-open [opened (RandomAccessFile. (io/file file) "rw")]
    (-> (.getChannel opened)
        (.map FileChannel$MapMode/READ_WRITE 0 (* Long/BYTES (count offsets)))
        (.order (ByteOrder/nativeOrder)))))

(defn environment
  "The variables that put a process under the switches in a file."
  [library file]
  {"LD_PRELOAD" (str library) "CHAOS_SWITCHES" (str file)})

(defn- switch!
  [{:keys [^ByteBuffer switches]} name value]
  (when switches
    (.putLong switches (int (offsets name)) (long value))))

(defn set-syncs!
  "From now on a node's syncs :work, :do-nothing or :fail."
  [node mode]
  (switch! node :syncs (sync-modes mode)))

(defn delay-syncs!
  "From now on each sync of a node takes so much longer."
  [node millis]
  (switch! node :sync-delay-millis millis))

(defn offset-clock!
  "From now on a node's wall clock is so far ahead of the true time; behind it if the number is negative."
  [node seconds]
  (switch! node :clock-offset-seconds seconds))
