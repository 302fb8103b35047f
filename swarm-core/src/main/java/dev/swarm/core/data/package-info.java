/** What ties a task to a node: local volumes, host paths and cluster volumes. */
@NullMarked
package dev.swarm.core.data;

import org.jspecify.annotations.NullMarked;
