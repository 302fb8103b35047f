/** Tests of control requests, run against in-memory snapshots without controllers. */
@NullMarked
package dev.swarm.core.control;

import org.jspecify.annotations.NullMarked;
