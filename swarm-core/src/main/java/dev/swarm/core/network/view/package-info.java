/**
 * Immutable models of overlay networks as nodes see them: endpoints, services and nodes, and
 * incremental changes to them.
 */
@NullMarked
package dev.swarm.core.network.view;

import org.jspecify.annotations.NullMarked;
