/** The grammar of configuration files. It doesn't know any keys. */
@NullMarked
package io.tidemark.node.config.syntax;

import org.jspecify.annotations.NullMarked;
