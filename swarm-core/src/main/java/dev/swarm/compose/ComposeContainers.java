package dev.swarm.compose;

import dev.swarm.core.port.Reason;
import dev.swarm.v1.StackSpec;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Stops Docker Compose's containers for an adoption, and then removes them or starts them again.
 */
final class ComposeContainers {
  private static final int POLLS_MAX = 150;

  private final TakeoverCluster cluster;
  private final List<AdoptedContainer> containers;

  /** The engine cannot have an overlay network and a bridge of the same name. */
  private final List<Inspected> bridges;

  /** The running containers, with dependencies before their users. */
  private final List<List<AdoptedContainer>> stages;

  ComposeContainers(ProjectOrigin origin, StackSpec stack, TakeoverCluster cluster)
      throws IOException {
    this.cluster = cluster;
    containers = origin.containers();
    Map<String, Integer> order = ProjectStops.startOrder(origin.project().file());
    stages =
        List.copyOf(
            containers.stream()
                .filter(AdoptedContainer::isRunning)
                .collect(
                    Collectors.groupingBy(
                        each -> order.getOrDefault(each.service(), 0),
                        TreeMap::new,
                        Collectors.toList()))
                .values());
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
      for (String id : bridge.at("Containers").keys()) {
        if (containers.stream().noneMatch(each -> each.id().equals(id))) {
          throw origin.cannotAdopt(
              "its network %1$s becomes an overlay network, but container %2$s uses it too; run 'docker network disconnect %1$s %2$s' first"
                  .formatted(bridge.text("Name"), bridge.text("Containers", id, "Name")));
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
    for (int poll = 0; !networks(cluster, names).isEmpty(); poll++) {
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
    // After a reboot in the middle of the adoption, a container would run beside its task.
    docker(List.of("update", "--restart=no"), restartingAlways());
    for (List<AdoptedContainer> stage : stages.reversed()) {
      docker(List.of("stop"), stage);
    }
    for (Inspected bridge : bridges) {
      cluster.docker(List.of("network", "rm", bridge.text("Id")));
    }
  }

  /** Keeps the volumes. */
  void remove() throws IOException {
    docker(List.of("rm"), containers);
  }

  /** Undoes {@link #stop}, also if that failed halfway. */
  void start() throws IOException {
    // The engine continues a stop whose client was interrupted, and would ignore the start.
    docker(List.of("stop"), containers);
    List<String> present =
        cluster.docker(List.of("network", "ls", "--quiet", "--no-trunc")).lines().toList();
    for (Inspected bridge : bridges) {
      if (!present.contains(bridge.text("Id"))) {
        awaitRemoval(cluster, List.of(bridge.text("Name")));
        create(bridge);
        reconnect(bridge.text("Name"));
      }
    }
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

  private void create(Inspected bridge) throws IOException {
    List<String> words =
        new ArrayList<>(
            List.of(
                "network",
                "create",
                "--driver=" + bridge.text("Driver"),
                "--internal=" + bridge.on("Internal"),
                "--attachable=" + bridge.on("Attachable"),
                "--ipv6=" + bridge.on("EnableIPv6")));
    bridge
        .at("Labels")
        .keys()
        .forEach(key -> words.add("--label=" + key + "=" + bridge.text("Labels", key)));
    bridge
        .at("Options")
        .keys()
        .forEach(key -> words.add("--opt=" + key + "=" + bridge.text("Options", key)));
    words.add(bridge.text("Name"));
    List<String> withAddresses = new ArrayList<>(words);
    for (Inspected pool : bridge.at("IPAM", "Config").items()) {
      Stream.of(
              "--subnet=" + pool.text("Subnet"),
              "--gateway=" + pool.text("Gateway"),
              "--ip-range=" + pool.text("IPRange"))
          .filter(flag -> !flag.endsWith("="))
          .forEach(withAddresses::add);
    }
    try {
      cluster.docker(withAddresses);
    } catch (IOException subnetTaken) {
      cluster.docker(words);
    }
  }

  /** A container refers to its network by ID. */
  private void reconnect(String network) throws IOException {
    for (AdoptedContainer container : containers) {
      if (container.networks().keys().contains(network)) {
        cluster.docker(List.of("network", "disconnect", "--force", network, container.id()));
        List<String> words =
            new ArrayList<>(List.of("network", "connect", network, container.id()));
        container
            .networks()
            .at(network, "Aliases")
            .texts()
            .forEach(alias -> words.add("--alias=" + alias));
        container
            .networks()
            .at(network, "Links")
            .texts()
            .forEach(link -> words.add("--link=" + link));
        cluster.docker(words);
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
