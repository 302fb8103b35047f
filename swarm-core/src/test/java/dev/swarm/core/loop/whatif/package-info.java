/** Property and scenario tests of what-if predictions. */
@NullMarked
package dev.swarm.core.loop.whatif;

import org.jspecify.annotations.NullMarked;
