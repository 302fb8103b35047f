/**
 * Requests about the cluster object: its spec, join tokens, unlock key, root CA and certificate
 * blacklist.
 */
@NullMarked
package dev.swarm.core.control.cluster;

import org.jspecify.annotations.NullMarked;
