@NullMarked
package dev.swarm.core.adopt;

import org.jspecify.annotations.NullMarked;
