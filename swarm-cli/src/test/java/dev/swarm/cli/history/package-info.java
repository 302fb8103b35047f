/**
 * Records client requests and responses, and checks them for linearizability. Both the simulator
 * and the tests with real processes use it.
 */
@NullMarked
package dev.swarm.cli.history;

import org.jspecify.annotations.NullMarked;
