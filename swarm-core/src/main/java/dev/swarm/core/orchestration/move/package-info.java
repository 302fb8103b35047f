/** Decides when volumes move between nodes, and when they may be exported, imported or removed. */
@NullMarked
package dev.swarm.core.orchestration.move;

import org.jspecify.annotations.NullMarked;
