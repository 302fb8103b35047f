/**
 * Parses the settings of service specs, such as the mode and the restart and update policies, into
 * values with defaults applied.
 */
@NullMarked
package dev.swarm.core.model.spec;

import org.jspecify.annotations.NullMarked;
