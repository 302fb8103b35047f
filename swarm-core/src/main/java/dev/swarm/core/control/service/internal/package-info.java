/** The part of the rule for declarations that the leader and the Java client share. */
@NullMarked
package dev.swarm.core.control.service.internal;

import org.jspecify.annotations.NullMarked;
