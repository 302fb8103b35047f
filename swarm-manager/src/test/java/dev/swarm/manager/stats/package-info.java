/** Tests of usage collection. */
@NullMarked
package dev.swarm.manager.stats;

import org.jspecify.annotations.NullMarked;
