/** Runs tasks as plain operating system processes, for hosts without a container engine. */
@NullMarked
package dev.swarm.worker.driver.process;

import org.jspecify.annotations.NullMarked;
