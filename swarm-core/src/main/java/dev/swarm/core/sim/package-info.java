/**
 * Virtual time, in which managers and workers run unchanged, for simulations and tests, including
 * those of embedding applications.
 */
@NullMarked
package dev.swarm.core.sim;

import org.jspecify.annotations.NullMarked;
