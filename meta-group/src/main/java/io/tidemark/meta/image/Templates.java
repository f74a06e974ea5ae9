package io.tidemark.meta.image;

import io.tidemark.stream.model.JetStreamApiError;
import io.tidemark.stream.model.Rejected;
import io.tidemark.stream.model.config.StreamConfigRules;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.pcollections.PSortedMap;
import org.pcollections.TreePMap;

/** Stream templates, by account and name. Immutable. */
public record Templates(PSortedMap<String, PSortedMap<String, StreamTemplate>> byAccount) {
    public static final Templates NONE = new Templates(TreePMap.empty());

    public SortedMap<String, StreamTemplate> of(String account) {
        return byAccount.getOrDefault(account, TreePMap.empty());
    }

    public List<StreamTemplate> all() {
        return byAccount.values().stream()
                .flatMap(names -> names.values().stream())
                .toList();
    }

    /** A copy with this template, which replaces one of the same name. */
    public Templates with(StreamTemplate template) {
        PSortedMap<String, StreamTemplate> names = byAccount.getOrDefault(template.account(), TreePMap.empty());
        return new Templates(byAccount.plus(template.account(), names.plus(template.name(), template)));
    }

    public Templates without(StreamTemplate template) {
        PSortedMap<String, StreamTemplate> names =
                byAccount.getOrDefault(template.account(), TreePMap.empty()).minus(template.name());
        return new Templates(
                names.isEmpty() ? byAccount.minus(template.account()) : byAccount.plus(template.account(), names));
    }

    /** Why the template can't be added: its name is taken, or a subject would belong to two templates. */
    public Optional<Rejected> refuse(StreamTemplate template) {
        SortedMap<String, StreamTemplate> others = of(template.account());
        if (others.containsKey(template.name())) {
            return Optional.of(JetStreamApiError.TEMPLATE_CREATE.with(
                    "template with name \"" + template.name() + "\" already exists"));
        }
        return others.values().stream()
                .filter(other -> StreamConfigRules.overlaps(
                        other.config().subjects(), template.config().subjects()))
                .findFirst()
                .map(other -> JetStreamApiError.TEMPLATE_CREATE.with(
                        "subjects overlap with template \"" + other.name() + "\""));
    }
}
