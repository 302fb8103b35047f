/**
 * Converts model objects to and from SwarmKit's protobuf messages, and limits received messages.
 */
@NullMarked
package dev.swarm.core.model.wire;

import org.jspecify.annotations.NullMarked;
