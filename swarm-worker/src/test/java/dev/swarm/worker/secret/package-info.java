@NullMarked
package dev.swarm.worker.secret;

import org.jspecify.annotations.NullMarked;
