/**
 * Deprecated class names, kept so that programs written against the first release still compile.
 */
@NullMarked
package dev.swarm.manager.log;

import org.jspecify.annotations.NullMarked;
