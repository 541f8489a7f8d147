;; Checks history.edn from "simrun export --jepsen" with Knossos, key by key. See recorded-histories.md.
(require '[clojure.edn :as edn] '[knossos.model :as model] '[knossos.competition :as competition])

(defrecord Cell [now]
  knossos.model.Model
  (step [this {:keys [f value]}]
    (or (case f
          :read    (when (= now value) this)
          :write   (Cell. value)
          :append  (Cell. (conj (if (vector? now) now []) value))
          :cas     (when (= now (first value)) (Cell. (second value)))
          :refused (when (and (not= now (first value)) (= now (second value))) this))
        (model/inconsistent (str f " " value " does not fit " now)))))

(let [events (edn/read-string (str "[" (slurp "history.edn") "]"))
      found  (into {} (for [e events :when (= :fail (:type e))] [(:operation e) (:found e)]))
      plain  (fn [{[_ v] :value, :keys [type operation], :as e}]
               (if (contains? found operation)
                 (assoc e :f :refused, :value [(first v) (found operation)], :type (if (= :fail type) :ok type))
                 (assoc e :value v)))]
  (doseq [[k history] (group-by (comp first :value) events)]
    (println k (:valid? (competition/analysis (Cell. nil) (mapv plain history))))))
