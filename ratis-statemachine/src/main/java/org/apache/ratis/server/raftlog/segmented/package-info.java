/** Patches for defects of Ratis' log, which need its package; docs/ratis.md lists them. */
@NullMarked
package org.apache.ratis.server.raftlog.segmented;

import org.jspecify.annotations.NullMarked;
