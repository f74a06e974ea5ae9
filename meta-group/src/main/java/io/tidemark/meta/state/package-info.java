/**
 * The meta group's replicated state. {@link io.tidemark.meta.state.MetaStateMachine} validates and applies commands,
 * {@code AssetRules} has the rules for names, subjects and limits, {@code CommandDeduplication} detects duplicate
 * commands, and {@code MetaTables} defines the keys. Owned by the group's apply thread; no clocks, no randomness.
 */
@NullMarked
package io.tidemark.meta.state;

import org.jspecify.annotations.NullMarked;
