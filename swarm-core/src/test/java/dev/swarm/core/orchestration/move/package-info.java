@NullMarked
package dev.swarm.core.orchestration.move;

import org.jspecify.annotations.NullMarked;
