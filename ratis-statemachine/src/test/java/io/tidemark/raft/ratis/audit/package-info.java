@NullMarked
package io.tidemark.raft.ratis.audit;

import org.jspecify.annotations.NullMarked;
