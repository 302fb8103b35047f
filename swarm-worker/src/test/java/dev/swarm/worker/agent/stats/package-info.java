/** Tests of usage sampling. */
@NullMarked
package dev.swarm.worker.agent.stats;

import org.jspecify.annotations.NullMarked;
