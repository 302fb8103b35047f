@NullMarked
package dev.swarm.core.model.wire;

import org.jspecify.annotations.NullMarked;
