package dev.swarm.compose.takeover;

import dev.swarm.compose.mount.AdoptedContainer;
import dev.swarm.compose.mount.Inspected;
import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.compose.project.ProjectOrigin;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.operation.deploy.DeployRequests;
import dev.swarm.v1.StackSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * Stops Docker Compose's containers for an adoption, and then removes them or starts them again.
 */
final class ComposeContainers {
  private static final int POLLS_MAX = 150;

  private final TakeoverCluster cluster;
  private final List<AdoptedContainer> containers;

  /**
   * Docker Compose's networks. While they exist, the node gives the stack's networks other names.
   */
  private final List<Inspected> bridges;

  /** The running containers, with dependencies before their users. */
  private final List<List<AdoptedContainer>> stages;

  ComposeContainers(ProjectOrigin origin, StackSpec stack, TakeoverCluster cluster)
      throws IOException {
    this.cluster = cluster;
    containers = origin.containers();
    stages =
        ProjectStops.stages(
            origin.project(),
            containers.stream().filter(AdoptedContainer::isRunning).toList(),
            AdoptedContainer::service);
    List<String> networkNames =
        stack.getNetworksList().stream()
            .map(network -> network.getAnnotations().getName())
            .toList();
    bridges =
        Inspected.all(cluster, "network", networks(cluster, networkNames)).stream()
            .filter(
                network -> !network.text("Labels", AdoptedContainer.LABEL + "project").isEmpty())
            .toList();
    for (Inspected bridge : bridges) {
      // Asks 'docker ps', because the network's own list of containers omits the stopped ones.
      String users =
          cluster.docker(
              List.of(
                  "ps", "--all", "--format={{.Names}}", "--filter=network=" + bridge.text("Name")));
      for (String name : users.lines().toList()) {
        if (containers.stream().noneMatch(each -> each.name().equals(name))) {
          throw origin.cannotAdopt(
              "container %s uses its bridge network %s, and would no longer reach the services. %s"
                  .formatted(name, bridge.text("Name"), DeployRequests.SHARED_NETWORK_ADVICE));
        }
      }
    }
  }

  private static List<String> networks(ProjectCluster cluster, List<String> among)
      throws IOException {
    return cluster
        .docker(List.of("network", "ls", "--format={{.Name}}"))
        .lines()
        .filter(among::contains)
        .toList();
  }

  /** Waits until the node has removed the stack's networks from its engine. */
  static void awaitRemoval(TakeoverCluster cluster, List<String> names) throws IOException {
    // A 'docker compose up' that the held names have blocked leaves bridge networks with these
    // names. They are not awaited, because Docker Compose will use them again.
    List<String> awaited = new ArrayList<>(names);
    awaited.removeAll(
        cluster
            .docker(
                List.of(
                    "network",
                    "ls",
                    "--format={{.Name}}",
                    "--filter=driver=bridge",
                    "--filter=label=" + AdoptedContainer.LABEL + "network"))
            .lines()
            .toList());
    for (int poll = 0; !networks(cluster, awaited).isEmpty(); poll++) {
      if (poll == POLLS_MAX) {
        throw new IOException(
            "the engine still has one of the networks %s; disconnect its containers, and remove it"
                .formatted(names));
      }
      cluster.pause();
    }
  }

  boolean wereRunning() {
    return !stages.isEmpty();
  }

  void stop() throws IOException {
    // Turns off "restart: always". After a reboot in the middle of the adoption, the engine would
    // otherwise start the container beside its task.
    docker(List.of("update", "--restart=no"), restartingAlways());
    for (List<AdoptedContainer> stage : stages.reversed()) {
      docker(List.of("stop"), stage);
    }
  }

  /** Removes the containers and their bridge networks, and keeps the volumes. */
  void remove() throws IOException {
    docker(List.of("rm"), containers);
    for (Inspected bridge : bridges) {
      cluster.docker(List.of("network", "rm", bridge.text("Id")));
    }
  }

  /** Undoes {@link #stop}, also if that failed halfway. */
  void start() throws IOException {
    // Waits for the stops first. The engine continues a stop whose client was interrupted, and
    // ignores the start of a container that is still stopping.
    docker(List.of("stop"), containers);
    docker(List.of("update", "--restart=always"), restartingAlways());
    for (List<AdoptedContainer> stage : stages) {
      startWhenPortsAreFree(stage);
    }
  }

  private void startWhenPortsAreFree(List<AdoptedContainer> stage) throws IOException {
    for (int poll = 0; ; poll++) {
      try {
        docker(List.of("start"), stage);
        return;
      } catch (IOException e) {
        if (poll == POLLS_MAX || !Reason.of(e).matches("(?s).*already (in use|allocated).*")) {
          throw e;
        }
        cluster.pause();
      }
    }
  }

  private List<AdoptedContainer> restartingAlways() {
    return containers.stream().filter(AdoptedContainer::restartsAlways).toList();
  }

  private void docker(List<String> command, List<AdoptedContainer> operands) throws IOException {
    if (!operands.isEmpty()) {
      cluster.docker(
          Stream.concat(command.stream(), operands.stream().map(AdoptedContainer::id)).toList());
    }
  }
}
