/**
 * Thread creation and out-of-memory reporting for all modules. They are in this module because every other one depends
 * on it.
 */
@NullMarked
package io.tidemark.storage.runtime;

import org.jspecify.annotations.NullMarked;
