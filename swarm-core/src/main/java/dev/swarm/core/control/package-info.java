/**
 * Shared validation for the control API handlers in the subpackages. The handlers are pure
 * functions.
 */
@NullMarked
package dev.swarm.core.control;

import org.jspecify.annotations.NullMarked;
