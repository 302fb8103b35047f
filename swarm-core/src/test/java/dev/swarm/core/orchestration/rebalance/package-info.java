/** Property and scenario tests of rebalancing and restarts. */
@NullMarked
package dev.swarm.core.orchestration.rebalance;

import org.jspecify.annotations.NullMarked;
