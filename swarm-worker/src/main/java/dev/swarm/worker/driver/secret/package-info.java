/** Writes a task's secrets and configs to files for mounting into its container. */
@NullMarked
package dev.swarm.worker.driver.secret;

import org.jspecify.annotations.NullMarked;
