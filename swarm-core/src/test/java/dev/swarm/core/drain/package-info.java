@NullMarked
package dev.swarm.core.drain;

import org.jspecify.annotations.NullMarked;
