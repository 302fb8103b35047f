package dev.swarm.cli.client.command.service;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.PublishedPortParser;
import dev.swarm.core.model.FeatureLevel;
import java.io.IOException;

/**
 * Rejects a port bound to one host IP, such as {@code 127.0.0.1:8080:80}, unless the swarm's
 * managers support this extension. Managers that do not would open the port on every address.
 */
public final class PortHostIpSupportValidator {
  private PortHostIpSupportValidator() {}

  public static void require(CommandContext commandContext, JsonNode spec) throws IOException {
    if (PublishedPortParser.hasHostAddress(spec)
        && commandContext.swarm().path("FeatureLevel").asInt() < FeatureLevel.HOST_ADDRESSES) {
      throw new IOException(
          ("cannot publish a port on one host address: that requires Swarm managers with feature"
                  + " level %d; upgrade all managers, or remove the address")
              .formatted(FeatureLevel.HOST_ADDRESSES));
    }
  }
}
