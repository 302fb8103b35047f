@NullMarked
package dev.swarm.core.setup;

import org.jspecify.annotations.NullMarked;
