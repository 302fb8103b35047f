package dev.swarm.core.report.health;

import dev.swarm.core.data.volume.Volumes;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.operation.backup.BackupReport;
import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DomainStatus;
import docker.swarmkit.v1.Mount;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** Finds the problems that concern a service, a stack or a node, by their positions in a list. */
final class ProblemIndex {
  /** These concern every stack that has data in backups. */
  private static final Set<ProblemKind> OF_ALL_BACKUPS =
      EnumSet.of(ProblemKind.BACKUP_FAILED, ProblemKind.BACKUP_DAMAGED, ProblemKind.BACKUP_OLD);

  private final Snapshot state;

  /** By a problem's object, such as {@code node/h1}. */
  private final Map<String, SortedSet<Integer>> byObject = new HashMap<>();

  private final ProblemList problems;

  ProblemIndex(Snapshot state, Instant now, ProblemList problems) {
    this.state = state;
    this.problems = problems;
    List<Finding> findings = problems.findings();
    for (int position = 0; position < findings.size(); position++) {
      index(findings.get(position), position);
    }
    indexDomains(now);
    indexBackups(findings);
  }

  private void index(Finding finding, int position) {
    List<Integer> only = List.of(position);
    add(finding.problem().getObject(), only);
    add(finding.problem().getCausedBy(), only);
    finding.nodes().forEach(node -> add(nodeObject(node), only));
    finding.services().forEach(service -> add(serviceObject(service), only));
    if (finding.problem().getObject().startsWith("volume/")) {
      Volumes.users(state, finding.name())
          .forEach(user -> add(serviceObject(user.service().name()), only));
      state.services().stream()
          .filter(service -> mountsClusterVolume(service, finding.name()))
          .forEach(service -> add(serviceObject(service.name()), only));
    }
  }

  private static boolean mountsClusterVolume(Service service, String volume) {
    return service.spec().getTask().getContainer().getMountsList().stream()
        .anyMatch(
            mount -> mount.getType() == Mount.Type.CLUSTER && mount.getSource().equals(volume));
  }

  private void indexDomains(Instant now) {
    if (byObject.keySet().stream().noneMatch(object -> object.startsWith("domain/"))) {
      return;
    }
    for (DomainStatus domain : ProxyReport.status(state, now).getDomainsList()) {
      Set<Integer> found = of("domain/" + domain.getName());
      domain.getBackendsList().forEach(backend -> add(serviceObject(backend.getService()), found));
    }
  }

  private void indexBackups(List<Finding> findings) {
    List<Integer> general =
        IntStream.range(0, findings.size())
            .filter(position -> OF_ALL_BACKUPS.contains(findings.get(position).kind()))
            .boxed()
            .toList();
    boolean incomplete =
        findings.stream().anyMatch(one -> one.kind() == ProblemKind.VOLUME_BACKUP_FAILED);
    if (general.isEmpty() && !incomplete) {
      return;
    }
    BackupReport.byStack(state)
        .forEach((stack, saved) -> {
          add(stackObject(stack), general);
          saved.forEach(data -> add(stackObject(stack), of("volume/" + data.getName())));
        });
  }

  private void add(String object, Collection<Integer> positions) {
    byObject.computeIfAbsent(object, _ -> new TreeSet<>()).addAll(positions);
  }

  private Set<Integer> of(String object) {
    return byObject.getOrDefault(object, Collections.emptySortedSet());
  }

  Set<Integer> ofService(Service service) {
    return of(serviceObject(service.name()));
  }

  Set<Integer> ofNode(Node node) {
    return of(nodeObject(node.id()));
  }

  /** Excludes the problems of the stack's services. */
  Set<Integer> ofStack(String stack) {
    return of(stackObject(stack));
  }

  private String nodeObject(NodeId node) {
    return "node/" + problems.nameOf(node, state.nodeName(node));
  }

  private static String serviceObject(String name) {
    return "service/" + name;
  }

  private static String stackObject(String name) {
    return "stack/" + name;
  }
}
