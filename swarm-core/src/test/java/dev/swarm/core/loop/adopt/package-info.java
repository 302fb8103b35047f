@NullMarked
package dev.swarm.core.loop.adopt;

import org.jspecify.annotations.NullMarked;
