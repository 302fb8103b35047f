/** Obtains a node's certificate from the managers, stores it on disk and renews it. */
@NullMarked
package dev.swarm.worker.identity;

import org.jspecify.annotations.NullMarked;
