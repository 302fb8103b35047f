/**
 * A typed client for a swarm's services, tasks, nodes, networks, secrets and configs. Start at
 * {@link dev.swarm.node.client.SwarmClient}, and build specs with {@link
 * dev.swarm.node.client.Specs}.
 */
@NullMarked
@PublicApi
package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import org.jspecify.annotations.NullMarked;
