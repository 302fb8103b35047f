package dev.swarm.worker.api;

import dev.swarm.core.PublicApi;
import java.util.List;

/**
 * A request to attach a standalone container to an attachable swarm network.
 *
 * @param network the network's ID or name
 * @param container the identifier under which the swarm records the container
 * @param address the requested IP address; empty for any
 * @param aliases additional DNS names of the container
 */
@PublicApi
public record AttachmentRequest(
    String network, String container, String address, List<String> aliases) {
  public AttachmentRequest {
    aliases = List.copyOf(aliases);
  }
}
