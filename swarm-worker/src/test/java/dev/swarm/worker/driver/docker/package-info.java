@NullMarked
package dev.swarm.worker.driver.docker;

import org.jspecify.annotations.NullMarked;
