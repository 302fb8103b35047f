/** The cluster's objects, such as nodes, services and tasks, as immutable values. */
@NullMarked
package dev.swarm.core.model;

import org.jspecify.annotations.NullMarked;
