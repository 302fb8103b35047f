/** Runs container tasks through the Docker Engine API, on Docker Engine or Podman. */
@NullMarked
package dev.swarm.worker.driver.docker;

import org.jspecify.annotations.NullMarked;
