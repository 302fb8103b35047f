package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.DockerDirectoryException.damaged;
import static dev.swarm.manager.adopt.DockerDirectoryException.unsupported;

import com.google.protobuf.Message;
import dev.swarm.core.loop.adopt.DockerState;
import docker.storage.v1.ManagerSnapshot;
import docker.storage.v1.MembershipChange;
import docker.storage.v1.RaftMember;
import docker.storage.v1.StoreAction;
import docker.storage.v1.StoreTransaction;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.Extension;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.Resource;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.Task;
import docker.swarmkit.v1.Volume;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** A Docker manager's objects and Raft members, rebuilt from a snapshot and the later entries. */
final class ReplayedStore {
  private static final String UNKNOWN_KIND = "the state contains an unknown kind of object";

  private record Key(Class<?> kind, String id) {
    static Key of(Message object) {
      // Field 1 of every stored object is its ID.
      Object id = object.getField(object.getDescriptorForType().findFieldByNumber(1));
      return new Key(object.getClass(), (String) id);
    }
  }

  private final Map<Key, Message> objects = new HashMap<>();
  private final Map<Long, RaftMember> members = new HashMap<>();
  private final Set<Long> removedMembers = new HashSet<>();

  void restore(ManagerSnapshot snapshot, Path file) throws DockerDirectoryException {
    if (snapshot.getVersion() != 0) {
      throw unsupported(file, "the snapshot has format version " + snapshot.getVersion());
    }
    if (!snapshot.getStore().getUnknownFields().isEmpty()) {
      throw unsupported(file, UNKNOWN_KIND);
    }
    for (Object table : snapshot.getStore().getAllFields().values()) {
      for (Object object : (List<?>) table) {
        objects.put(Key.of((Message) object), (Message) object);
      }
    }
    snapshot.getMembership().getMembersList().forEach(each -> members.put(each.getRaftId(), each));
    removedMembers.addAll(snapshot.getMembership().getRemovedList());
  }

  /**
   * Applies a transaction. Like Docker, skips all of it if it creates an object that exists or
   * changes one that does not, which a leader can commit after it has given up on an earlier entry.
   */
  void apply(StoreTransaction transaction, Path file) throws DockerDirectoryException {
    Map<Key, Optional<Message>> changes = new HashMap<>();
    for (StoreAction action : transaction.getActionsList()) {
      Message object = targetOf(action, file);
      Key key = Key.of(object);
      Optional<Message> result =
          switch (action.getKind()) {
            case CREATE, UPDATE -> Optional.of(object);
            case REMOVE -> Optional.empty();
            case UNSPECIFIED, UNRECOGNIZED ->
                throw unsupported(file, "the log contains action " + action.getKindValue());
          };
      boolean exists = changes.getOrDefault(key, Optional.ofNullable(objects.get(key))).isPresent();
      if (exists == (action.getKind() == StoreAction.Kind.CREATE)) {
        return;
      }
      changes.put(key, result);
    }
    changes.forEach((key, result) ->
        result.ifPresentOrElse(object -> objects.put(key, object), () -> objects.remove(key)));
  }

  void apply(MembershipChange change, Path file) throws DockerDirectoryException {
    RaftMember member = change.getMember();
    switch (change.getType()) {
      case ADD -> {
        if (member.getRaftId() != 0 && !removedMembers.contains(member.getRaftId())) {
          members.put(member.getRaftId(), member);
        }
      }
      case UPDATE -> members.replace(member.getRaftId(), member);
      case REMOVE -> {
        members.remove(change.getRaftId());
        removedMembers.add(change.getRaftId());
      }
      case UNRECOGNIZED ->
          throw unsupported(file, "the log contains membership change " + change.getTypeValue());
    }
  }

  boolean hasMember(long raftId) {
    return members.containsKey(raftId);
  }

  /**
   * Returns the final state.
   *
   * @param owner the manager that wrote the log
   */
  DockerState toState(RaftMember owner, long lastIndex, Path directory)
      throws DockerDirectoryException {
    List<Cluster> clusters = all(Cluster.class);
    if (clusters.size() != 1) {
      throw damaged(directory, "the state has " + clusters.size() + " cluster objects, not one");
    }
    return new DockerState(
        owner.getNodeId(),
        members.values().stream()
            // --force-new-cluster can add the owner again with only its Raft ID.
            .map(m -> m.getRaftId() == owner.getRaftId() && m.getNodeId().isEmpty() ? owner : m)
            .map(m -> new DockerState.Member(m.getRaftId(), m.getNodeId(), m.getAddr()))
            .sorted(Comparator.comparing(DockerState.Member::nodeId))
            .toList(),
        lastIndex,
        clusters.getFirst(),
        all(Node.class),
        all(Service.class),
        all(Task.class),
        all(Network.class),
        all(Secret.class),
        all(Config.class),
        all(Volume.class),
        all(Resource.class),
        all(Extension.class));
  }

  private <T extends Message> List<T> all(Class<T> kind) {
    return objects.entrySet().stream()
        .filter(entry -> entry.getKey().kind() == kind)
        .sorted(Map.Entry.comparingByKey(Comparator.comparing(Key::id)))
        .map(entry -> kind.cast(entry.getValue()))
        .toList();
  }

  private static Message targetOf(StoreAction action, Path file) throws DockerDirectoryException {
    if (action.getTargetCase() == StoreAction.TargetCase.TARGET_NOT_SET) {
      throw unsupported(file, UNKNOWN_KIND);
    }
    return (Message)
        action.getField(
            StoreAction.getDescriptor().findFieldByNumber(action.getTargetCase().getNumber()));
  }
}
