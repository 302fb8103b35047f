/** Values and interfaces that know no cluster. */
@NullMarked
package dev.swarm.core.base;

import org.jspecify.annotations.NullMarked;
