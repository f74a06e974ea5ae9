/** Patches for Ratis defects that need package-private access; docs/ratis.md lists them. */
@NullMarked
package org.apache.ratis.server.impl;

import org.jspecify.annotations.NullMarked;
