package io.tidemark.bench;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The results of consecutive runs on the same servers. */
final class Rounds {
    private final List<Map<String, Double>> rounds = new ArrayList<>();

    void add(Map<String, Double> figures) {
        rounds.add(figures);
    }

    int count() {
        return rounds.size();
    }

    Map<String, Double> cold() {
        return rounds.get(0);
    }

    /** Each figure's median over the last third of the rounds. */
    Map<String, Double> warm() {
        Map<String, List<Double>> values = new LinkedHashMap<>();
        for (Map<String, Double> round : rounds.subList(2 * count() / 3, count())) {
            round.forEach((figure, value) ->
                    values.computeIfAbsent(figure, name -> new ArrayList<>()).add(value));
        }
        Map<String, Double> medians = new LinkedHashMap<>();
        values.forEach(
                (figure, all) -> medians.put(figure, RatioTable.median(all).orElseThrow()));
        return medians;
    }
}
