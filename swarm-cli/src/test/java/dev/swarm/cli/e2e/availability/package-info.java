/** The benchmark that compares the cost of node outages in Swarm and in Docker. */
@NullMarked
package dev.swarm.cli.e2e.availability;

import org.jspecify.annotations.NullMarked;
