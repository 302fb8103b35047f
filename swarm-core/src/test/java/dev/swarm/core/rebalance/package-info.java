/** Property and scenario tests of rebalancing and restarts. */
@NullMarked
package dev.swarm.core.rebalance;

import org.jspecify.annotations.NullMarked;
