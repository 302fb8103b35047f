/** An in-memory cluster and other fixtures for testing controllers and decisions. */
@NullMarked
package dev.swarm.core.stage;

import org.jspecify.annotations.NullMarked;
