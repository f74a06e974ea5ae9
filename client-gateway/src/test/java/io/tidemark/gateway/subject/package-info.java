/** Tests of subject routing. */
@NullMarked
package io.tidemark.gateway.subject;

import org.jspecify.annotations.NullMarked;
