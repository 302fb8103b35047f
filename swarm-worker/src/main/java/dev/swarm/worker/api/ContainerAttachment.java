package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import java.util.Optional;

/**
 * The attachment of a standalone container on this node to a swarm network.
 *
 * @param id the attachment's ID in the swarm; empty if a container already uses the attachment
 * @param network the network's identifier in the local engine
 * @param address the container's IP address on the network
 * @param resolver the DNS server for the network's names, if the engine cannot resolve them
 */
@PublicApi
public record ContainerAttachment(
    String id, String network, String address, Optional<String> resolver) {}
