package dev.swarm.core.store;

import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.ImagePlatforms;
import dev.swarm.core.model.spec.KeptMounts;
import dev.swarm.core.model.spec.PlacementRules;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.model.spec.TaskPolicy;
import dev.swarm.core.model.spec.VolumeKind;
import docker.swarmkit.v1.Mount;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Finds the services that mount each node-local volume, and whether their specs let them share one
 * copy. Immutable.
 */
public final class VolumeUsers {
  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  private static final TableIndex<Service, Group> MOUNTERS =
      TableIndex.byEach(
          service -> users(service).stream().flatMap(user -> group(user).stream()).toList());

  private final Table<ServiceId, Service> services;

  /**
   * The mounts that may name one volume.
   *
   * @param perReplica whether each replica has its own volume; the name then lacks its numbers
   */
  private record Group(String name, boolean perReplica) {}

  /**
   * A service's mount of a volume.
   *
   * @param only the replica that mounts it, if the name depends on the replica, or if it is a kept
   *     anonymous volume
   */
  public record User(Service service, Mount mount, Optional<Slot> only) {
    public boolean writes() {
      return !mount.getReadonly();
    }

    /** Returns how many tasks may mount the volume at a time, unless the service is global. */
    public int replicas() {
      if (only.isPresent()) {
        return 1;
      }
      return switch (service.mode()) {
        case ServiceMode.Replicated(int replicas) -> replicas;
        case ServiceMode.ReplicatedJob(int completions, int concurrent) ->
            Math.min(concurrent, completions);
        case ServiceMode.Global _, ServiceMode.GlobalJob _ -> 0;
      };
    }

    public Stream<Slot> slots(Snapshot snapshot) {
      return only.isPresent()
          ? only.stream()
          : snapshot.tasksOf(service.id()).slots().keys().stream().sorted();
    }

    /** Whether the service's constraints allow the node. */
    public boolean admits(Node node) {
      return VolumeUsers.admits(service, node);
    }

    /** Whether the constraints allow no node for both services. */
    public boolean isApartFrom(Service other, Table<NodeId, Node> nodes) {
      return nodes.stream().noneMatch(node -> admits(node) && VolumeUsers.admits(other, node));
    }

    private TaskPolicy policy() {
      return service.template().policy();
    }
  }

  private VolumeUsers(Table<ServiceId, Service> services) {
    this.services = services;
  }

  /**
   * Builds the index before a table is edited. Admission looks users up in trial versions, and each
   * would otherwise build an index that no later version inherits.
   */
  static void index(Table<ServiceId, Service> services) {
    var _ = services.groups(MOUNTERS);
  }

  public static VolumeUsers of(Table<ServiceId, Service> services) {
    return new VolumeUsers(services);
  }

  /** Whether the service's constraints allow the node. */
  public static boolean admits(Service service, Node node) {
    return service.template().policy().constraints().stream().allMatch(one -> one.matches(node));
  }

  /** Whether the service's constraints and its image's platforms allow the node. */
  public static boolean canRunOn(Service service, Node node) {
    return admits(service, node)
        && ImagePlatforms.allow(
            service.template().policy().platforms(), node.description().getPlatform());
  }

  private static List<User> users(Service service) {
    List<User> users = new ArrayList<>();
    for (Mount mount : VolumeNames.local(service.template())) {
      users.add(new User(service, mount, KeptMounts.replica(mount).map(Slot.Replica::new)));
    }
    return users;
  }

  private static Optional<Group> group(User user) {
    String name = name(user, 1);
    if (name.equals(name(user, 2))) {
      return Optional.of(new Group(name, false));
    }
    return user.service.mode().isGlobal()
        ? Optional.empty()
        : Optional.of(new Group(pattern(name), true));
  }

  /** Returns the mounts of a group, sorted by the names of their services. */
  private List<User> in(Group group) {
    List<User> members = new ArrayList<>();
    for (Service service : services.in(MOUNTERS, group).toList()) {
      for (User user : users(service)) {
        if (group(user).equals(Optional.of(group))) {
          members.add(user);
        }
      }
    }
    members.sort(Comparator.comparing(user -> user.service.name()));
    return members;
  }

  private static String name(User user, int replica) {
    return VolumeNames.of(user.mount, user.service.template(), new Slot.Replica(replica), null);
  }

  /** Returns the name without its digits. */
  private static String pattern(String name) {
    StringBuilder rest = new StringBuilder();
    for (int i = 0; i < name.length(); i++) {
      char next = name.charAt(i);
      if (next < '0' || next > '9') {
        rest.append(next);
      }
    }
    return rest.toString();
  }

  /** Returns the mounts of a volume, also those of replicas that do not exist now. */
  public List<User> named(String name) {
    List<User> users = in(new Group(name, false));
    for (User user : in(new Group(pattern(name), true))) {
      int offset = 1 - user.service.template().slotNumber(new Slot.Replica(1));
      // Other digits may precede the replica's number, as in data0{{.Task.Slot}}.
      NUMBER
          .matcher(name)
          .results()
          .map(MatchResult::group)
          .flatMapToInt(digits ->
              IntStream.range(0, digits.length())
                  .map(from -> Integer.parseInt(digits.substring(from)) + offset))
          .filter(replica -> replica > 0 && name(user, replica).equals(name))
          .findFirst()
          .ifPresent(replica ->
              users.add(
                  new User(user.service, user.mount, Optional.of(new Slot.Replica(replica)))));
    }
    return users;
  }

  /** Whether {@link #named} finds a mount. For a fixed name, this reads no service. */
  public boolean anyNamed(String name) {
    return services.groups(MOUNTERS).contains(new Group(name, false)) || !named(name).isEmpty();
  }

  /** Returns the other services that may mount one of the template's volumes. */
  public Stream<Service> sharingWith(TaskTemplate template) {
    return VolumeNames.local(template).stream()
        .map(mount -> VolumeNames.of(mount, template, new Slot.Replica(1), null))
        .flatMap(name -> named(name).stream())
        .map(User::service)
        .filter(other -> !other.id().equals(template.serviceId()));
  }

  public boolean isSingle(String name) {
    return whyPerNode(name).isEmpty();
  }

  /** Returns what in the specs, other than constraints, gives each node its own copy. */
  public Optional<String> whyPerNode(String name) {
    List<User> users = named(name);
    if (name.contains("{{")) {
      return Optional.of("its name depends on the node");
    }
    if (users.stream().anyMatch(user -> VolumeKind.PER_NODE.isChosenBy(user.mount))) {
      return Optional.of("it has the label " + VolumeKind.LABEL + "=per-node");
    }
    if (users.stream().anyMatch(user -> VolumeKind.SINGLE.isChosenBy(user.mount))) {
      return Optional.empty();
    }
    return users.stream()
        .flatMap(user ->
            spreads(user, users).map(why -> "service " + user.service.name() + why).stream())
        .findFirst();
  }

  private static Optional<String> spreads(User user, List<User> all) {
    if (user.service.mode().isGlobal()) {
      return Optional.of(" is global");
    }
    int limit = user.policy().maxReplicas();
    if (user.replicas() > 1 && user.writes()) {
      return Optional.of(" has several replicas that write it");
    }
    if (user.replicas() > 1 && ((limit > 0 && limit < user.replicas()) || excludes(user, user))) {
      return Optional.of(" has replicas that cannot share a node");
    }
    return all.stream()
        .filter(other -> !other.service.id().equals(user.service.id()) && excludes(user, other))
        .findFirst()
        .map(other -> " cannot share a node with service " + other.service.name());
  }

  private static boolean excludes(User one, User other) {
    return !Collections.disjoint(one.policy().fixedPorts(), other.policy().fixedPorts())
        || PlacementRules.of(one.service.spec().getAnnotations())
            .patternMatching(other.service.spec().getAnnotations())
            .isPresent();
  }
}
