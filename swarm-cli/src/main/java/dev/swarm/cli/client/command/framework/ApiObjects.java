package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ClusterJsonMappings;
import dev.swarm.cli.json.NodeJsonMappings;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.Node;
import java.io.IOException;
import java.util.List;

/** Reads the daemon's objects as protobuf messages. Listings avoid this class to start faster. */
public final class ApiObjects {
  private ApiObjects() {}

  public static Node node(CommandContext context, String reference) throws IOException {
    return NodeJsonMappings.NODE.readResponse(Node.class, context.node(reference));
  }

  public static List<Node> nodes(CommandContext context) throws IOException {
    return NodeJsonMappings.NODE.readResponses(
        Node.class, context.api().get(RequestTarget.of("nodes")));
  }

  public static boolean isAutolocked(JsonNode swarm) {
    return ClusterJsonMappings.SWARM
        .readResponse(Cluster.class, swarm)
        .getSpec()
        .getEncryptionConfig()
        .getAutoLockManagers();
  }
}
