package io.tidemark.gateway.api.template;

import io.tidemark.meta.image.MetaImage;
import io.tidemark.meta.image.Templates;
import io.tidemark.stream.model.config.StreamTemplate;
import java.util.function.Supplier;

/** The templates in force on this node: the stored ones, and those of its configuration file. Thread-safe. */
public final class TemplateCatalog {
    private final Supplier<MetaImage> images;
    private volatile Templates configured = Templates.NONE;
    private volatile Merged merged = new Merged(Templates.NONE, Templates.NONE, Templates.NONE);

    private record Merged(Templates stored, Templates configured, Templates all) {}

    public TemplateCatalog(Supplier<MetaImage> images) {
        this.images = images;
    }

    public void configure(Templates changed) {
        configured = changed;
    }

    Templates configured() {
        return configured;
    }

    /**
     * A stored template hides a configured one that has its name or overlaps its subjects. Returns the same instance
     * until either kind changes.
     */
    @SuppressWarnings("ReferenceEquality") // Comparing all templates for each meta image would be too slow.
    public Templates current() {
        Templates stored = images.get().templates();
        Templates ofFile = configured;
        Merged known = merged;
        if (known.stored != stored || known.configured != ofFile) {
            Templates all = stored;
            for (StreamTemplate template : ofFile.all()) {
                all = stored.refuse(template).isEmpty() ? all.with(template) : all;
            }
            known = new Merged(stored, ofFile, all);
            merged = known;
        }
        return known.all;
    }
}
