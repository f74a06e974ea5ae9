/** Patches for defects of Ratis' log that need package-private access; docs/ratis.md lists them. */
@NullMarked
package org.apache.ratis.server.raftlog.segmented;

import org.jspecify.annotations.NullMarked;
