package dev.swarm.cli.client.command.node;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.ApiObjects;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.context.SshLogin;
import dev.swarm.cli.json.VolumeJsonMappings;
import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.install.setup.SwarmFacts;
import dev.swarm.core.model.spec.TaskData;
import dev.swarm.core.net.HostPort;
import dev.swarm.v1.VolumeCopy;
import docker.swarmkit.v1.Node;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Asks a manager for the input of {@code SetupPlanner}. */
final class SwarmFactsReader {
  private SwarmFactsReader() {}

  /** {@code logins} are the stored logins by node ID. */
  static SwarmFacts read(CommandContext manager, Map<String, SshLogin> logins) throws IOException {
    List<SwarmFacts.Member> members = new ArrayList<>();
    for (Node node : ApiObjects.nodes(manager)) {
      boolean ready = NodeEnrollment.isReady(node);
      String managerIp =
          node.hasManagerStatus() ? HostPort.manager(node.getManagerStatus().getAddr()).host() : "";
      SshLogin login = logins.get(node.getId());
      members.add(
          new SwarmFacts.Member(
              node.getId(),
              Printable.of(node.getDescription().getHostname()),
              node.getDescription().getProgram(),
              ready,
              managerIp,
              new SwarmFacts.LastHost(
                  login == null ? "" : HostSession.nameOf(login),
                  managerIp.isEmpty() ? node.getStatus().getAddr() : managerIp,
                  ready ? List.of() : volumes(manager, node.getId()))));
    }
    return new SwarmFacts(members, encryption(manager.swarm()));
  }

  static Optional<DataPathEncryption> encryption(JsonNode swarm) {
    return DataPathEncryption.parse(
        swarm.path("Spec").path("Labels").path(DataPathEncryption.LABEL).asText());
  }

  private static List<String> volumes(CommandContext manager, String nodeId) throws IOException {
    if (!manager.hasNativeManagers()) {
      return List.of();
    }
    JsonNode listing = manager.api().get(RequestTarget.of("swarm", "volumes").with("node", nodeId));
    Stream<String> volumes =
        VolumeJsonMappings.readList(listing).getCopiesList().stream()
            .filter(copy -> copy.getState() != VolumeCopy.State.SHARED)
            .map(VolumeCopy::getName);
    return Stream.concat(volumes, savedPaths(manager, nodeId))
        .distinct()
        .map(Printable::of)
        .toList();
  }

  private static Stream<String> savedPaths(CommandContext manager, String nodeId)
      throws IOException {
    return manager
        .api()
        .get(RequestTarget.of("swarm", "backups"))
        .path("Volumes")
        .valueStream()
        .filter(saved -> saved.path("NodeID").asText().equals(nodeId))
        .map(saved -> saved.path("Name").asText())
        .filter(name -> TaskData.named(name) instanceof TaskData.HostPath);
  }
}
