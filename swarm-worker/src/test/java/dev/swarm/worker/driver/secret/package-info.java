@NullMarked
package dev.swarm.worker.driver.secret;

import org.jspecify.annotations.NullMarked;
