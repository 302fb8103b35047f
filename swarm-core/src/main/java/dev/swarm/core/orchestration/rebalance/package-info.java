/** Plans the task moves that even out a service's replicas after nodes join or return. */
@NullMarked
package dev.swarm.core.orchestration.rebalance;

import org.jspecify.annotations.NullMarked;
