/**
 * The immutable snapshot of the cluster state, its indexes, and the changes that are applied to it.
 */
@NullMarked
package dev.swarm.core.store;

import org.jspecify.annotations.NullMarked;
