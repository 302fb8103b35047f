package dev.swarm.cli.client.command.adopt;

import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.AdoptionBodies.Preview;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.core.loop.adopt.AnonymousDataCheck;
import dev.swarm.core.model.AnonymousData;
import docker.swarmkit.v1.Service;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Implements {@code swarm adopt --restart-docker}: stops Docker Engine unless that would delete
 * data, adopts this machine, and starts the engine again.
 *
 * @param leavesVolumes whether the user accepts the loss of a worker's anonymous volumes
 */
record EngineSwitch(CommandContext context, Preview preview, boolean leavesVolumes) {
  void run(String unlockKey) throws IOException {
    try (MachineSession machine = MachineSession.local(context)) {
      machine.lock();
      // The preview is as old as the prompt, and a daemon without an engine sees no volumes.
      requireNoLoss(losses(machine.observe().anonymousData()));
      machine.run(preview.source().isWorker() ? "worker" : "manager", unlockKey);
    }
  }

  static void requireNoLoss(List<String> losses) throws IOException {
    if (!losses.isEmpty()) {
      throw new IOException(
          "cannot stop Docker Engine:\n  - %s\nNothing was changed."
              .formatted(String.join("\n  - ", losses)));
    }
  }

  private List<String> losses(List<AnonymousData> written) throws IOException {
    if (written.isEmpty()) {
      return List.of();
    }
    var check = new AnonymousDataCheck(preview.source().nodeId(), "this node", "docker");
    if (preview.source().isWorker()) {
      return leavesVolumes ? List.of() : check.obstacles(written);
    }
    return check.obstacles(written, dockerServices());
  }

  private static List<Service> dockerServices() throws IOException {
    Endpoint socket = new Endpoint.Unix(Path.of(ClusterMachines.DOCKER_SOCKET));
    try (ApiClient docker = new ApiClient(socket)) {
      return ServiceJsonMappings.SERVICE.readResponses(
          Service.class, docker.get(RequestTarget.of("services")));
    }
  }
}
