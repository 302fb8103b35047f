/** Tests of usage sampling. */
@NullMarked
package dev.swarm.worker.stats;

import org.jspecify.annotations.NullMarked;
