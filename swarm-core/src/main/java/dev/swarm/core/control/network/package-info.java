/** Requests about networks, and about attaching standalone containers to them. */
@NullMarked
package dev.swarm.core.control.network;

import org.jspecify.annotations.NullMarked;
