@NullMarked
package dev.swarm.core.network.kernel;

import org.jspecify.annotations.NullMarked;
