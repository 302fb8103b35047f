/** Tests of the Raft log, on real disks. */
@NullMarked
package dev.swarm.manager.raft;

import org.jspecify.annotations.NullMarked;
