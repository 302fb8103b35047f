@NullMarked
package dev.swarm.worker.driver.process;

import org.jspecify.annotations.NullMarked;
