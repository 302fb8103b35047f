@NullMarked
package dev.swarm.core.move;

import org.jspecify.annotations.NullMarked;
