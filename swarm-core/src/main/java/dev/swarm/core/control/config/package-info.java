/** Control API handlers for Docker configs. */
@NullMarked
package dev.swarm.core.control.config;

import org.jspecify.annotations.NullMarked;
