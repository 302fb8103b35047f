@NullMarked
package dev.swarm.core.base.docker;

import org.jspecify.annotations.NullMarked;
