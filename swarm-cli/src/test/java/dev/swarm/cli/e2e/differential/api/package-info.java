/** Sends generated Engine API requests to a Docker swarm and to Swarm, and compares the results. */
@NullMarked
package dev.swarm.cli.e2e.differential.api;

import org.jspecify.annotations.NullMarked;
