package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.spec.JsonFieldEditor;
import dev.swarm.cli.http.DaemonErrorException;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.core.deploy.StackNamespace;
import dev.swarm.core.model.FeatureLevel;
import dev.swarm.core.spec.ContainerOption;
import dev.swarm.core.spec.PlacementRules;
import dev.swarm.core.spec.Privilege;
import java.io.IOException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Decides which container options of a stack's services take effect. Docker ignores their Compose
 * keys, so a key must not leave a service pending, or restart a service whose file did not change.
 */
final class ContainerOptionGate {
  /** The facts about the cluster that the decision needs. */
  record Cluster(int featureLevel, JsonNode nodes, boolean keysWereIgnored) {}

  /** Reads the facts. Called at most once, and only if a service has a container option. */
  interface ClusterReader {
    Cluster read() throws IOException;
  }

  private final ClusterReader reader;
  private final Consumer<String> warn;
  private @Nullable Cluster cluster;

  ContainerOptionGate(CommandContext context, StackNamespace stack) {
    this(() -> read(context, stack), context::warn);
  }

  ContainerOptionGate(ClusterReader reader, Consumer<String> warn) {
    this.reader = reader;
    this.warn = warn;
  }

  private static Cluster read(CommandContext context, StackNamespace stack) throws IOException {
    int level = context.swarm().path("FeatureLevel").asInt();
    return new Cluster(
        level, context.api().get(RequestTarget.of("nodes")), !wasDeployed(context, stack));
  }

  /** Whether a version that applies the keys has deployed the stack, which records a revision. */
  private static boolean wasDeployed(CommandContext context, StackNamespace stack)
      throws IOException {
    try {
      return context
          .api()
          .get(RequestTarget.of("stacks", stack.name(), "revisions"))
          .valueStream()
          .anyMatch(ContainerOptionGate::isAcceptedDeploy);
    } catch (DaemonErrorException e) {
      return false;
    }
  }

  /** A failed deploy may have been rolled back to specs without the options. */
  static boolean isAcceptedDeploy(JsonNode revision) {
    return revision.path("Cause").asText().equals("deploy")
        && !revision.path("Status").asText().equals("failed");
  }

  /**
   * Edits the labels of {@code spec}, and warns about each option that does not take effect now.
   *
   * @param existing the service's current spec, if the service exists
   */
  void apply(ObjectNode spec, Optional<JsonNode> existing) throws IOException {
    Map<String, String> wanted = labels(spec);
    // The manager reports a malformed label.
    List<ContainerOption> options =
        Stream.of(ContainerOption.values()).filter(one -> !one.in(wanted).isEmpty()).toList();
    if (options.isEmpty()) {
      return;
    }
    if (cluster == null) {
      cluster = reader.read();
    }
    new ServiceGate(cluster, spec, existing).apply(options);
  }

  private static Map<String, String> labels(JsonNode spec) {
    Map<String, String> labels = new HashMap<>();
    spec.path("Labels").forEachEntry((key, value) -> labels.put(key, value.asText()));
    return labels;
  }

  private static String composeKey(ContainerOption option) {
    return switch (option) {
      case SHM_SIZE -> "shm_size";
      case DEVICES -> "devices";
      case GPUS -> "the GPU reservation";
      case SECURITY_OPT -> "security_opt";
      case PRIVILEGED -> "privileged";
    };
  }

  /** The decisions for one service. */
  private final class ServiceGate {
    private final Cluster facts;
    private final ObjectNode spec;
    private final ObjectNode labels;
    private final boolean exists;
    private final Map<String, String> before;
    private final EligibleNodes nodes;

    /** A privilege that the service has is kept, even while the nodes that allow it are away. */
    private final Set<Privilege> granted = EnumSet.noneOf(Privilege.class);

    ServiceGate(Cluster facts, ObjectNode spec, Optional<JsonNode> existing) {
      this.facts = facts;
      this.spec = spec;
      labels = JsonFieldEditor.child(spec, "Labels");
      exists = existing.isPresent();
      before = existing.map(ContainerOptionGate::labels).orElse(Map.of());
      nodes = EligibleNodes.of(spec, facts.nodes());
      granted.addAll(ContainerOption.privilegesIn(before));
      granted.retainAll(ContainerOption.privilegesIn(labels(spec)));
    }

    void apply(List<ContainerOption> options) {
      for (ContainerOption option : options) {
        if (facts.featureLevel() < FeatureLevel.CONTAINER_OPTIONS) {
          labels.remove(option.label());
          ignore(
              option,
              "it needs Swarm managers with feature level " + FeatureLevel.CONTAINER_OPTIONS);
        } else {
          grant(option);
          defer(option);
        }
      }
    }

    private void grant(ContainerOption option) {
      List<String> entries = option.in(labels(spec));
      Set<Privilege> needed = EnumSet.copyOf(granted);
      entries.forEach(entry -> needed.addAll(option.privilegesOf(entry)));
      if (granted.containsAll(needed)) {
        return;
      }
      String setting =
          "--%s %s"
              .formatted(
                  Privilege.DAEMON_OPTION,
                  needed.stream().map(Privilege::key).collect(Collectors.joining(",")));
      if (!nodes.anyAllows(needed)) {
        ignore(
            option,
            "no available node that meets its constraints has the daemon option " + setting);
      } else if (needsEveryNode() && !nodes.allAllow(needed)) {
        ignore(
            option,
            "set " + setting + " on all of its nodes, or constrain it to those that have it");
      } else {
        granted.addAll(needed);
        return;
      }
      List<String> kept = entries.stream().filter(e -> option.privilegesOf(e).isEmpty()).toList();
      JsonFieldEditor.setText(labels, option.label(), option.join(kept));
    }

    /** Whether fewer nodes could leave tasks pending, or a move could leave data behind. */
    private boolean needsEveryNode() {
      boolean several = spec.at("/Mode/Replicated/Replicas").asLong() > 1;
      return spec.path("Mode").has("Global")
          || spec.path("Mode").has("GlobalJob")
          || labels.has(PlacementRules.WITH_LABEL)
          || ((exists || several) && limitsTasksPerNode())
          || (exists && writesToItsNode());
    }

    private boolean limitsTasksPerNode() {
      return spec.at("/TaskTemplate/Placement/MaxReplicas").asLong() > 0
          || labels.has(PlacementRules.CONFLICTS_LABEL)
          || spec.at("/EndpointSpec/Ports")
              .valueStream()
              .anyMatch(port -> port.path("PublishMode").asText().equals("host"));
    }

    private boolean writesToItsNode() {
      return spec.at("/TaskTemplate/ContainerSpec/Mounts")
          .valueStream()
          .filter(mount -> !mount.path("Type").asText().equals("tmpfs"))
          .anyMatch(mount -> !mount.path("ReadOnly").asBoolean());
    }

    /** Keeps the tasks that were created while the key was ignored. */
    private void defer(ContainerOption option) {
      String value = labels.path(option.label()).asText();
      if (value.isEmpty()
          || !ContainerOption.privilegesIn(Map.of(option.label(), value)).isEmpty()) {
        return;
      }
      boolean first = exists && facts.keysWereIgnored() && !before.containsKey(option.label());
      if (first || value.equals(before.get(option.deferredLabel()))) {
        labels.put(option.deferredLabel(), value);
      }
      if (first) {
        warn.accept(
            ("service %1$s was deployed without %2$s, which only its next tasks get; to replace"
                    + " the tasks now, run 'swarm service update --force %1$s'")
                .formatted(spec.path("Name").asText(), composeKey(option)));
      }
    }

    private void ignore(ContainerOption option, String why) {
      warn.accept(
          "ignoring %s of service %s: %s"
              .formatted(composeKey(option), spec.path("Name").asText(), why));
    }
  }
}
