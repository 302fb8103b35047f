/** Work of many steps that the leader carries out. */
@NullMarked
package dev.swarm.core.operation;

import org.jspecify.annotations.NullMarked;
