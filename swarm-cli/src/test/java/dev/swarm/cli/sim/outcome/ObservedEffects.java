package dev.swarm.cli.sim.outcome;

import dev.swarm.cli.sim.outcome.Container.End;
import dev.swarm.v1.Effect;
import dev.swarm.v1.Preview;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeAssignment;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * States what the containers and disks did after a request, and what its preview showed, as facts
 * that can be compared. A job's tasks count only as its run, because they end by themselves.
 */
final class ObservedEffects {
  private static final String DOMAIN = "dev.swarm.domain";
  private static final String PROXY = "swarm-proxy";
  private static final Pattern MANAGERS = Pattern.compile("has (\\d+) manager");

  private final RunHistory history;
  private final PreviewedRequest request;
  private final Duration from;
  private final Duration until;
  private final Set<String> jobs = new HashSet<>();

  /** Each replica's container at the request, and when the swarm had settled. */
  private final Map<String, Container> before = new HashMap<>();

  private final Map<String, Container> after = new HashMap<>();

  ObservedEffects(RunHistory history, PreviewedRequest request, Duration until) {
    this.history = history;
    this.request = request;
    this.until = until;
    from = request.command().began();
    Stream.concat(specs(), request.command().specs().stream())
        .filter(spec -> spec.hasReplicatedJob() || spec.hasGlobalJob())
        .forEach(spec -> jobs.add(spec.getAnnotations().getName()));
    for (Container one : history.containers().filter(ObservedEffects::isCompared).toList()) {
      if (one.runsAt(from)) {
        before.putIfAbsent(replica(one), one);
      }
      if (one.runsAt(until) || (isNew(one) && one.end() == End.COMPLETED)) {
        after.put(replica(one), one);
      }
    }
  }

  /** No controller updates the proxy, whose updates also depend on the certificate authority. */
  private static boolean isCompared(Container container) {
    return !container.isJob() && !container.service().equals(PROXY);
  }

  private Stream<ServiceSpec> specs() {
    return request.services().stream().map(Service::getSpec);
  }

  private String replica(Container one) {
    return one.service() + "." + (history.isGlobal(one) ? one.host() : one.task().getSlot());
  }

  private boolean isNew(Container one) {
    return isInPeriod(one.started());
  }

  private boolean isInPeriod(Duration time) {
    return time.compareTo(from) > 0 && time.compareTo(until) <= 0;
  }

  Set<String> shown(Preview preview) {
    Set<String> facts = new TreeSet<>();
    for (Effect effect : preview.getEffectsList()) {
      String fact = isAboutTask(effect) ? ofTask(effect) : ofOther(effect);
      if (!fact.isEmpty()) {
        facts.add(fact);
      }
    }
    return facts;
  }

  private static boolean isAboutTask(Effect effect) {
    return effect.getKind().name().startsWith("TASK_");
  }

  private String ofTask(Effect effect) {
    String replica = effect.getSubject();
    String service = replica.substring(0, replica.lastIndexOf('.'));
    if (service.equals(PROXY)) {
      return "";
    }
    if (jobs.contains(service)) {
      boolean runs = request.request().hasRunJob() && effect.getKind() == Effect.Kind.TASK_STARTS;
      return runs && request.command().mentions(service) ? service + " runs" : "";
    }
    return switch (effect.getKind()) {
      case TASK_STARTS -> "%s starts on %s".formatted(replica, effect.getToNode());
      case TASK_RESTARTS, TASK_MOVES ->
          "%s is replaced on %s".formatted(replica, effect.getToNode());
      case TASK_STOPS -> replica + " stops";
      case TASK_WAITS ->
          effect.getFromNode().isEmpty() && !after.containsKey(replica) ? "" : replica + " stops";
      default -> isKept(replica) ? "" : replica + " keeps running";
    };
  }

  private boolean isKept(String replica) {
    Container old = before.get(replica);
    return old != null && old.runsAt(until);
  }

  private String ofOther(Effect effect) {
    String subject = effect.getSubject();
    return switch (effect.getKind()) {
      case DATA_MOVES ->
          hasNewTaskWithDisk(subject, effect.getToNode())
              ? ""
              : "%s moves to %s".formatted(subject, effect.getToNode());
      case DATA_LEFT_BEHIND ->
          isRestored(subject) || hasNewTaskWithout(subject) ? "" : subject + " is left behind";
      case DATA_REPLACED -> request.request().hasRestoreVolume() ? subject + " is restored" : "";
      case DATA_LOST -> {
        if (request.request().hasRemoveVolume()) {
          yield "%s is deleted on %s".formatted(subject, effect.getFromNode());
        }
        yield isStillRead(subject, effect.getFromNode()) ? subject + " is lost" : "";
      }
      case DATA_STAYS ->
          isUsed(subject, effect.getFromNode()) ? subject + " is no longer used" : "";
      case SITE_OFFLINE -> isJudged(subject) ? subject + " goes offline" : "";
      case MANAGERS_CHANGE -> {
        Matcher count = MANAGERS.matcher(effect.getText());
        boolean same = count.find() && Integer.parseInt(count.group(1)) == history.votersAt(from);
        yield same ? "" : "the swarm gets %s managers".formatted(count.group(1));
      }
      default -> "";
    };
  }

  Set<String> happened() {
    Set<String> facts = new TreeSet<>();
    Set<String> replicas = new HashSet<>(before.keySet());
    replicas.addAll(after.keySet());
    replicas.forEach(one -> addReplica(one, before.get(one), after.get(one), facts));
    history
        .moves()
        .filter(move -> isInPeriod(move.at()))
        .forEach(move -> facts.add("%s moves to %s".formatted(move.volume(), move.host())));
    history
        .restores()
        .filter(restore ->
            isInPeriod(restore.at())
                && !isAnnounced(restore.volume(), Effect.Kind.DATA_LEFT_BEHIND))
        .forEach(restore -> facts.add(restore.volume() + " is restored"));
    history.deletions().filter(one -> isInPeriod(one.at())).forEach(one -> addDeletion(one, facts));
    if (request.request().hasRunJob()) {
      history
          .containers(request.command().line().target())
          .filter(this::isNew)
          .forEach(one -> facts.add(one.service() + " runs"));
    }
    if (history.votersAt(from) != history.votersAt(until)) {
      facts.add("the swarm gets %d managers".formatted(history.votersAt(until)));
    }
    specs().forEach(spec -> addSite(spec, facts));
    return facts;
  }

  private void addDeletion(RunHistory.Deletion deletion, Set<String> facts) {
    facts.add("%s is deleted on %s".formatted(deletion.volume(), deletion.host()));
    boolean warned =
        effectsOn(deletion.volume())
            .anyMatch(one -> one.getKind() == Effect.Kind.DATA_LOST && one.getHarmful());
    if (deletion.losesWrites() && !warned) {
      facts.add(deletion.volume() + " loses writes");
    }
  }

  private void addReplica(
      String replica, @Nullable Container old, @Nullable Container next, Set<String> facts) {
    if (old == null) {
      facts.add("%s starts on %s".formatted(replica, Objects.requireNonNull(next).host()));
      return;
    }
    if (next == null) {
      facts.add(replica + " stops");
    } else if (next != old && !old.runsAt(until)) {
      facts.add("%s is replaced on %s".formatted(replica, next.host()));
    }
    if (next != null && !next.host().equals(old.host())) {
      singleNodeDisks(next)
          .filter(disk -> singleNodeDisks(old).anyMatch(disk::equals))
          .filter(disk -> effectsOn(disk).noneMatch(one -> one.getToNode().equals(next.host())))
          .forEach(disk -> facts.add("%s moves to %s".formatted(disk, next.host())));
    }
    for (String data : written(old)) {
      if (next != null && next != old && lacks(next, data, old)) {
        if (!isAnnounced(
            data, Effect.Kind.DATA_LEFT_BEHIND, Effect.Kind.DATA_REPLACED, Effect.Kind.DATA_LOST)) {
          facts.add("%s starts without %s".formatted(replica, data));
        }
      } else if (next == null
          && !isUsed(data, isClusterVolume(data, old) ? "" : old.host())
          && !isAnnounced(data, Effect.Kind.values())) {
        facts.add("%s stays on %s".formatted(data, old.host()));
      }
    }
  }

  /** Returns the volumes and unshared host paths that the container has written. */
  private List<String> written(Container container) {
    Stream<String> volumes =
        history
            .writes()
            .filter(write -> write.by() == container)
            .map(write -> nameOf(write.volume(), container));
    Stream<String> paths =
        container.paths().keySet().stream()
            .filter(path -> !path.startsWith(WrittenData.SHARED_MOUNT))
            .filter(path -> !path.startsWith(WrittenData.PLUGIN_MOUNTS));
    return Stream.concat(volumes, paths).distinct().toList();
  }

  /** The history knows a cluster volume by its disk's ID, and a preview by its name. */
  private static String nameOf(String volume, Container container) {
    return container.task().getClusterVolumesList().stream()
        .filter(one -> one.getVolumeId().equals(volume))
        .map(VolumeAssignment::getName)
        .findFirst()
        .orElse(volume);
  }

  /** Returns what the container found in a volume, if it mounts that volume. */
  private static Optional<Set<Container.Write>> found(Container container, String name) {
    return container.volumes().entrySet().stream()
        .filter(volume -> nameOf(volume.getKey(), container).equals(name))
        .map(Map.Entry::getValue)
        .findFirst();
  }

  private static boolean isClusterVolume(String name, Container container) {
    return container.task().getClusterVolumesList().stream()
        .anyMatch(one -> one.getName().equals(name));
  }

  private static Stream<String> singleNodeDisks(Container container) {
    return container.task().getClusterVolumesList().stream()
        .filter(one -> one.getAccessMode().getScope() == VolumeAccessMode.Scope.SINGLE_NODE)
        .map(VolumeAssignment::getName);
  }

  private boolean hasNewTaskWithDisk(String name, String host) {
    return history
        .containers()
        .filter(one -> isNew(one) && one.host().equals(host))
        .anyMatch(one -> singleNodeDisks(one).anyMatch(name::equals));
  }

  /** Whether a new container has found an earlier write from the host in the volume. */
  private boolean isStillRead(String volume, String host) {
    return history
        .containers()
        .filter(this::isNew)
        .flatMap(one -> found(one, volume).orElse(Set.of()).stream())
        .anyMatch(write -> write.by().host().equals(host) && !isInPeriod(write.at()));
  }

  /** Whether the container mounts the data, but did not find what the writer had written there. */
  private static boolean lacks(Container container, String data, Container writer) {
    Set<Container.Write> writes = found(container, data).orElse(null);
    if (writes != null) {
      return writes.stream().noneMatch(write -> write.by() == writer);
    }
    Set<Container> writers = container.paths().get(data);
    return writers != null && !writers.contains(writer);
  }

  private boolean hasNewTaskWithout(String data) {
    List<Container> writers =
        history
            .containers()
            .filter(one -> one.started().compareTo(from) <= 0 && written(one).contains(data))
            .toList();
    return history
        .containers()
        .filter(this::isNew)
        .anyMatch(one -> writers.stream().anyMatch(writer -> lacks(one, data, writer)));
  }

  /** An effect on a cluster volume names no host, so an empty {@code host} stands for any. */
  private boolean isUsed(String data, String host) {
    return after.values().stream()
        .filter(one -> one.runsAt(until) && (host.isEmpty() || one.host().equals(host)))
        .anyMatch(one -> found(one, data).isPresent() || one.paths().containsKey(data));
  }

  private boolean isRestored(String data) {
    return history.restores().anyMatch(one -> one.volume().equals(data) && isInPeriod(one.at()));
  }

  private boolean isAnnounced(String data, Effect.Kind... kinds) {
    return effectsOn(data).anyMatch(one -> List.of(kinds).contains(one.getKind()));
  }

  private Stream<Effect> effectsOn(String subject) {
    return request.preview().orElseThrow().getEffectsList().stream()
        .filter(one -> one.getSubject().equals(subject));
  }

  /** A site is online while a container of its service and one of the proxy run. */
  private void addSite(ServiceSpec spec, Set<String> facts) {
    String name = spec.getAnnotations().getName();
    String domain = domain(spec);
    boolean maintained =
        request.command().is("swarm proxy maintenance")
            && request.command().mentions(domain)
            && !request.command().line().has("off");
    if (isJudged(domain) && isServed(name, from) && (maintained || !isServed(name, until))) {
      facts.add(domain + " goes offline");
    }
  }

  private static String domain(ServiceSpec spec) {
    return spec.getAnnotations().getLabelsOrDefault(DOMAIN, "").replaceFirst(":\\d+$", "");
  }

  private boolean isServed(String service, Duration at) {
    return Stream.of(service, PROXY)
        .allMatch(name -> history.containers(name).anyMatch(one -> one.runsAt(at)));
  }

  /** Judges a service's only route, unless it has options or has had a maintenance page. */
  private boolean isJudged(String domain) {
    boolean plain =
        !domain.isEmpty()
            && !domain.contains(",")
            && specs()
                .filter(spec -> domain(spec).equals(domain))
                .anyMatch(spec ->
                    spec.getAnnotations().getLabelsMap().keySet().stream()
                        .noneMatch(key -> key.startsWith(DOMAIN + ".")));
    boolean editsRoutes =
        request.command().line().flags().stream().anyMatch(flag -> flag.contains("domain"));
    return plain
        && !editsRoutes
        && history
            .operations()
            .takeWhile(one -> one != request.command())
            .noneMatch(one -> one.is("swarm proxy maintenance") && one.mentions(domain));
  }
}
