package io.tidemark.meta.command;

import io.tidemark.meta.image.MetaImage;

/** A side effect of applying a meta command. */
public sealed interface MetaEffect {
    /** The desired state has changed to this image. */
    record ImageChanged(MetaImage image) implements MetaEffect {}
}
