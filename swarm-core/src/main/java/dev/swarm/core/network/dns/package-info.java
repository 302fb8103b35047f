/**
 * DNS service discovery: resolves the names of services, tasks and containers on a container's
 * networks.
 */
@NullMarked
package dev.swarm.core.network.dns;

import org.jspecify.annotations.NullMarked;
