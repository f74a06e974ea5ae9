/** Stream templates: their API, the creation of their streams, and the deletion of unused ones. */
@NullMarked
package io.tidemark.gateway.api.template;

import org.jspecify.annotations.NullMarked;
