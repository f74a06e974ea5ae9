/** Patches for defects of Ratis, which need its package; docs/ratis.md lists them. */
@NullMarked
package org.apache.ratis.server.impl;

import org.jspecify.annotations.NullMarked;
