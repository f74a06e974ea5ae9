/**
 * Tests of whole clusters: {@link io.tidemark.cluster.TestCluster} runs the distribution's processes, and the tests use
 * them through a real client and kill them. Also holds the checks that span all modules, such as the architecture
 * rules.
 */
@NullMarked
package io.tidemark.cluster;

import org.jspecify.annotations.NullMarked;
