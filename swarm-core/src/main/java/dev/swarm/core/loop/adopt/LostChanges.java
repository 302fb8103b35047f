package dev.swarm.core.loop.adopt;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.control.cluster.UnlockKeys;
import dev.swarm.core.loop.adopt.LostChange.Kind;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.Storage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.Table;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.JoinTokens;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Compares the state that Docker's manager left with the current state, and lists what a revert
 * discards. Names objects and label keys, but never prints data, environment variables or tokens.
 */
public final class LostChanges {
  private final Snapshot docker;
  private final Snapshot current;
  private final List<LostChange> changes = new ArrayList<>();

  private LostChanges(Snapshot docker, Snapshot current) {
    this.docker = docker;
    this.current = current;
  }

  /**
   * Returns the lost changes, sorted by kind and name.
   *
   * @param self the adopted manager, whose tasks the revert stops
   */
  public static List<LostChange> between(Snapshot docker, Snapshot current, NodeId self) {
    LostChanges lost = new LostChanges(docker, current);
    lost.compareByName(
        Kind.SERVICE,
        state -> state.services().stream(),
        service -> service.id().value(),
        Service::name,
        LostChanges::serviceUpdate);
    lost.comparePayloads(Kind.SECRET, Snapshot::secrets);
    lost.comparePayloads(Kind.CONFIG, Snapshot::configs);
    lost.compareByName(
        Kind.NETWORK,
        state -> state.networks().stream().filter(network -> !network.isPredefined()),
        Network::id,
        Network::name,
        (network, _) -> Optional.empty());
    lost.compareNodes();
    lost.compareCluster();
    lost.compareTasks(self);
    return lost.changes.stream()
        .sorted(
            Comparator.comparing(LostChange::kind)
                .thenComparing(LostChange::name)
                .thenComparing(LostChange::effect))
        .toList();
  }

  private void add(Kind kind, String name, String effect) {
    changes.add(new LostChange(kind, Printable.of(name), Printable.of(effect)));
  }

  /**
   * Matches objects by name, because a rotation or a redeployment gives a name a new ID. An object
   * that Docker knows under another name, such as a rotated secret's old version, is not new.
   */
  private <T> void compareByName(
      Kind kind,
      Function<Snapshot, Stream<T>> objects,
      Function<T, String> id,
      Function<T, String> name,
      BiFunction<T, T, Optional<String>> update) {
    Map<String, T> unmatched = new HashMap<>();
    objects.apply(current).forEach(object -> unmatched.put(name.apply(object), object));
    List<T> original = objects.apply(docker).toList();
    for (T before : original) {
      String named = name.apply(before);
      T after = unmatched.remove(named);
      if (after == null) {
        add(kind, named, "was removed, and will return");
      } else if (!id.apply(after).equals(id.apply(before))) {
        add(kind, named, "was replaced; the original will return");
      } else {
        update.apply(before, after).ifPresent(effect -> add(kind, named, effect));
      }
    }
    Set<String> known = original.stream().map(id).collect(Collectors.toSet());
    unmatched.forEach((named, created) -> {
      if (!known.contains(id.apply(created))) {
        add(kind, named, "was created after the adoption, and will be removed");
      }
    });
  }

  private <T extends Payload<T>> void comparePayloads(
      Kind kind, Function<Snapshot, Table<String, T>> table) {
    compareByName(
        kind,
        state -> table.apply(state).stream(),
        Payload::id,
        Payload::name,
        (T before, T after) ->
            labelUpdate(before.annotations().getLabelsMap(), after.annotations().getLabelsMap()));
  }

  private static Optional<String> serviceUpdate(Service before, Service after) {
    if (before.spec().equals(after.spec())) {
      return Optional.empty();
    }
    List<String> details = new ArrayList<>();
    if (before.mode() instanceof ServiceMode.Replicated(int replicas)
        && !before.mode().equals(after.mode())) {
      details.add("replicas: " + replicas);
    }
    String image = before.spec().getTask().getContainer().getImage();
    if (!image.equals(after.spec().getTask().getContainer().getImage())) {
      details.add("image: " + image.replaceFirst("@sha256:.*", ""));
    }
    return Optional.of(
        "was updated; its earlier spec will return"
            + (details.isEmpty() ? "" : " (" + String.join(", ", details) + ")"));
  }

  private static Optional<String> labelUpdate(
      Map<String, String> before, Map<String, String> after) {
    Set<String> keys = new TreeSet<>(before.keySet());
    keys.addAll(after.keySet());
    keys.removeIf(key -> before.containsKey(key) && before.get(key).equals(after.get(key)));
    return keys.isEmpty()
        ? Optional.empty()
        : Optional.of("changes to these labels will be undone: " + String.join(", ", keys));
  }

  private void compareNodes() {
    for (Node after : current.nodes().values()) {
      Node before = docker.nodes().get(after.id());
      if (before == null) {
        add(
            Kind.NODE,
            after.name(),
            "joined after the adoption, so Docker's manager will reject it; its tasks keep running"
                + " until it leaves the swarm, and it must then join again");
      } else {
        compareNode(before, after);
      }
    }
    for (Node before : docker.nodes().values()) {
      if (!current.nodes().contains(before.id())) {
        add(
            Kind.NODE,
            before.name(),
            "was removed; it will be listed again, and its certificate will be accepted again");
      }
    }
  }

  private void compareNode(Node before, Node after) {
    labelUpdate(
            before.spec().getAnnotations().getLabelsMap(),
            after.spec().getAnnotations().getLabelsMap())
        .ifPresent(effect -> add(Kind.NODE, after.name(), effect));
    if (before.spec().getAvailability() != after.spec().getAvailability()) {
      String availability = before.spec().getAvailability().name().toLowerCase(Locale.ROOT);
      add(Kind.NODE, after.name(), "its availability will return to " + availability);
    }
  }

  private void compareCluster() {
    Cluster before = docker.cluster().orElseThrow().object();
    Cluster after = current.cluster().orElseThrow().object();
    if (!settings(before).equals(settings(after))) {
      add(Kind.CLUSTER, "settings", "were updated; the earlier settings will return");
    }
    JoinTokens tokensBefore = before.getRootCa().getJoinTokens();
    JoinTokens tokensAfter = after.getRootCa().getJoinTokens();
    String rotated = "was rotated; the earlier token will be valid again";
    if (!tokensBefore.getWorker().equals(tokensAfter.getWorker())) {
      add(Kind.CLUSTER, "worker join token", rotated);
    }
    if (!tokensBefore.getManager().equals(tokensAfter.getManager())) {
      add(Kind.CLUSTER, "manager join token", rotated);
    }
    unlockKeyUpdate(before, after).ifPresent(effect -> add(Kind.CLUSTER, "unlock key", effect));
    if (!current.invitations().isEmpty()) {
      add(Kind.CLUSTER, "limited join tokens", "will stop working");
    }
    if (!current.table(StoredKinds.USERS).isEmpty()) {
      add(Kind.CLUSTER, "users", "will be deleted, and their credentials will stop working");
    }
    if (!current.table(StoredKinds.PUSHED_IMAGES).isEmpty()) {
      add(Kind.CLUSTER, "pushed images", "will be deleted");
    }
    if (!current.table(StoredKinds.ALERT_RECEIVERS).isEmpty()) {
      add(Kind.CLUSTER, "alert receivers", "will be deleted");
    }
    if (current.table(StoredKinds.BACKUPS).stream().anyMatch(one -> one.data().hasOperation())) {
      add(Kind.CLUSTER, "backup settings", "will be deleted, so that no more backups are taken");
    }
    if (!current.table(StoredKinds.PROXY).isEmpty()) {
      add(Kind.CLUSTER, "proxy settings", "will be deleted, so that no certificate is renewed");
    }
    if (!current.table(StoredKinds.PROJECTS).isEmpty()
        || !current.table(StoredKinds.HOST_PATHS).isEmpty()) {
      add(
          Kind.CLUSTER,
          "Compose projects",
          "their directories, their host paths' nodes and their image digests will be forgotten");
    }
    if (!current.table(StoredKinds.CLUSTER_VOLUMES).isEmpty()) {
      add(Kind.CLUSTER, "cluster volumes", "will be forgotten, but their drivers keep the data");
    }
    if (!current.table(StoredKinds.KEPT_VOLUMES).isEmpty()) {
      add(
          Kind.CLUSTER,
          "kept anonymous volumes",
          "will stay on their nodes, but no task will mount them");
    }
    if (!current.stackRevisions().isEmpty()) {
      add(Kind.CLUSTER, "stack revisions", "will be deleted");
    }
  }

  private static ClusterSpec settings(Cluster cluster) {
    return cluster.getSpec().toBuilder().clearEncryptionConfig().build();
  }

  private static Optional<String> unlockKeyUpdate(Cluster before, Cluster after) {
    if (UnlockKeys.of(before).equals(UnlockKeys.of(after))) {
      return Optional.empty();
    }
    if (UnlockKeys.of(before).isEmpty()) {
      return Optional.of("autolock was turned on, and will be off again");
    }
    return Optional.of(
        UnlockKeys.of(after).isEmpty()
            ? "autolock was turned off, and will be on again with the earlier key"
            : "was rotated; the earlier key will be required again");
  }

  /** Counts per service, because a list of tasks could have a million lines. */
  private void compareTasks(NodeId self) {
    Map<ServiceId, Integer> running = new HashMap<>();
    Map<ServiceId, Integer> stopped = new HashMap<>();
    for (Task task : current.tasks().values()) {
      if (task.isRunnable() && task.occupiesNode()) {
        running.merge(task.serviceId(), 1, Integer::sum);
        if (task.node().equals(self) || !isKeptByDocker(task)) {
          stopped.merge(task.serviceId(), 1, Integer::sum);
        }
      }
    }
    stopped.forEach((id, count) -> {
      Service service = docker.services().get(id);
      if (service != null) {
        add(
            Kind.TASK,
            service.name(),
            "%d of %d will stop; Docker's manager starts replacements as needed%s"
                .formatted(count, running.getOrDefault(id, count), volumeRisk(service)));
      }
    });
  }

  /** Docker's scheduler does not return a replica to the node that has its volume. */
  private static String volumeRisk(Service service) {
    return !service.mode().isGlobal() && Storage.of(service.spec().getTask()) == Storage.LOCAL
        ? ", on any node that the constraints allow, even without the local volume's data"
        : "";
  }

  private boolean isKeptByDocker(Task task) {
    return docker
        .tasks()
        .find(task.id())
        .filter(known -> known.isRunnable() && known.node().equals(task.node()))
        .isPresent();
  }
}
