/** The feature levels, and the features that need one. */
@NullMarked
package dev.swarm.core.base.level;

import org.jspecify.annotations.NullMarked;
