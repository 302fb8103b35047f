@NullMarked
package dev.swarm.core.orchestration.drain;

import org.jspecify.annotations.NullMarked;
