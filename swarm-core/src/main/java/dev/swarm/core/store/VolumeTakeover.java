package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.NodeVolume.Departure;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.store.VolumeUsers.User;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Records what a new current copy means for its volume's other users, while a Raft entry is
 * applied. From {@link Schema#VOLUME_MARKS}. Frozen: see {@link SchemaRules}.
 */
record VolumeTakeover(SnapshotEditor store) {
  /**
   * Follows a writer's start, and returns the IDs of the copies that other writers left with it.
   *
   * @param earlier the copies before the start was recorded
   */
  List<String> started(Task task, Table<String, NodeVolume> earlier) {
    Node node = store.node(task.node());
    Service service = store.serviceNamed(task.template().service().getName());
    if (node == null || service == null) {
      return List.of();
    }
    List<String> left = new ArrayList<>();
    for (Mount mount : VolumeNames.written(task.template())) {
      String name = VolumeNames.of(mount, task.template(), task.slot(), node);
      NodeVolume copy = copies().get(NodeVolume.id(name, node.id()));
      if (copy == null
          || !copy.isLatest()
          || earlier.find(copy.id()).filter(NodeVolume::isLatest).isPresent()) {
        continue;
      }
      // The operator was warned of these constraints before the volume had a node.
      copy = released(copy.gathering(), node, user -> user.isApartFrom(service, store.nodes()));
      NodeVolume old = copies().get(NodeVolume.id(name, copy.dataLeftOn()));
      if (old != null && store.volumeUsers().isSingle(name)) {
        copy = takeAlong(old, copy, node, service);
        left.add(old.id());
      }
      put(copy);
    }
    return left;
  }

  /** Whether the writer left because of the node, so that the others have lost the copy too. */
  private boolean isLost(NodeVolume old, Service writer) {
    Node node = store.node(old.node());
    return node == null
        || (!old.departs(writer.name(), Departure.WITHOUT_DATA)
            && (node.isDown() || node.isDrained()));
  }

  private NodeVolume takeAlong(NodeVolume old, NodeVolume copy, Node node, Service starter) {
    boolean lost = isLost(old, starter);
    // The old node may have become usable again since the first writer was released from it.
    boolean released = !old.departs(starter.name(), Departure.WITHOUT_DATA);
    List<String> staying =
        writers(old).stream()
            .filter(writer -> hasTask(writer, old))
            .map(VolumeWriter::service)
            .toList();

    Set<String> services = new LinkedHashSet<>();
    List<User> users = store.volumeUsers().named(old.name());
    for (VolumeWriter writer : writers(old)) {
      boolean follows =
          lost
              || (released
                  && (writer.service().equals(starter.name())
                      ? !staying.contains(starter.name())
                      : staying.isEmpty()));
      if (users.stream()
          .filter(user -> user.writes() && user.service().name().equals(writer.service()))
          .allMatch(user -> follows && user.admits(node) && !user.service().isSystem())) {
        store.apply(new Change.Put<>(StoredKinds.VOLUME_WRITERS, writer.at(copy, true)));
        services.add(writer.service());
      }
    }
    services.addAll(copy.services());
    return copy.withServices(List.copyOf(services));
  }

  private boolean hasTask(VolumeWriter writer, NodeVolume copy) {
    Service service = store.serviceNamed(writer.service());
    return service != null
        && store.hasTaskOn(service.id(), new Slot.Replica(writer.replica()), copy.node());
  }

  /**
   * Records which services have already been released from their data. At lower feature levels, a
   * constraint that excluded the data's node counted as the operator's consent, unless only the
   * node's name or address had changed.
   */
  void convert() {
    for (NodeVolume copy :
        copies().stream()
            .filter(NodeVolume::isLatest)
            .sorted(Comparator.comparing(one -> one.id()))
            .toList()) {
      Node node = store.node(copy.node());
      if (node != null) {
        put(
            released(
                copy,
                node,
                user ->
                    writers(copy).stream()
                        .noneMatch(writer -> writer.lostOnlyItsName(user.service(), node))));
      }
    }
  }

  private NodeVolume released(NodeVolume copy, Node node, Predicate<User> consents) {
    Map<String, Departure> departures = new HashMap<>();
    for (User user : store.volumeUsers().named(copy.name())) {
      if (!user.admits(node)
          && (copy.departs(user.service().name(), Departure.WITHOUT_DATA) || consents.test(user))) {
        departures.put(user.service().name(), Departure.WITHOUT_DATA);
      }
    }
    return copy.withDepartures(departures);
  }

  private void put(NodeVolume copy) {
    if (!copy.equals(copies().get(copy.id()))) {
      store.apply(new Change.Put<>(StoredKinds.VOLUMES, copy));
    }
  }

  private Table<String, NodeVolume> copies() {
    return store.table(StoredKinds.VOLUMES);
  }

  private List<VolumeWriter> writers(NodeVolume copy) {
    return VolumeIndex.members(
        store.volumes().writers(), copy.id(), store.table(StoredKinds.VOLUME_WRITERS));
  }
}
