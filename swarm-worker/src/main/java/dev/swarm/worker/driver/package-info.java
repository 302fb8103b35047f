/** The engines that run containers and processes, and the secret drivers. */
@NullMarked
package dev.swarm.worker.driver;

import org.jspecify.annotations.NullMarked;
