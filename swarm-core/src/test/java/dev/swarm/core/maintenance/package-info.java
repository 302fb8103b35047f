/** Tests of rolling host maintenance. */
@NullMarked
package dev.swarm.core.maintenance;

import org.jspecify.annotations.NullMarked;
