/**
 * End-to-end scenarios that run the packaged Swarm binary, Docker Engine and Docker clients on
 * simulated hosts.
 */
@NullMarked
package dev.swarm.cli.e2e.stories;

import org.jspecify.annotations.NullMarked;
