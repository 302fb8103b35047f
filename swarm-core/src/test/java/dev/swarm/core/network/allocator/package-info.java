/** Property and scenario tests of address, subnet and key allocation. */
@NullMarked
package dev.swarm.core.network.allocator;

import org.jspecify.annotations.NullMarked;
