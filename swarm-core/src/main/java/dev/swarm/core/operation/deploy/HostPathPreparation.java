package dev.swarm.core.operation.deploy;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.control.volume.HostPathSurvey;
import dev.swarm.core.data.volume.HeldPaths;
import dev.swarm.core.data.volume.HostPathGroups;
import dev.swarm.core.data.volume.MissingPaths;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.HostPathMount;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.VolumeUsers;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathGroup;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import dev.swarm.v1.HostPathsResponse;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds out where a project's host paths have data, before its deploy or its plan. */
public final class HostPathPreparation {
  private final Snapshot before;
  private final DeployRequest request;
  private final Snapshot planned;
  private final HostPathSurvey survey;

  private HostPathPreparation(Snapshot before, DeployRequest request, Snapshot planned) {
    this.before = before;
    this.request = request;
    this.planned = planned;
    survey = HostPathSurvey.of(planned, request.getStack());
  }

  public static boolean concerns(DeployRequest request) {
    return request.getSpec().getServicesList().stream()
        .anyMatch(service -> !HostPathMount.of(service.getSpec()).isEmpty());
  }

  /**
   * Returns empty if the deploy is invalid or not permitted. The nodes are thus asked only about
   * paths that the caller may mount.
   */
  public static Optional<HostPathPreparation> of(
      Snapshot snapshot, DeployRequest request, Instant now, Permissions caller)
      throws RejectedException {
    return DeployControl.outcome(snapshot, request, now, caller)
        .map(planned -> new HostPathPreparation(snapshot, request, planned));
  }

  public HostPathSurvey survey() {
    return survey;
  }

  /**
   * The nodes' answers, as changes that store them. The changes are computed for a given state,
   * because the state may have advanced since the nodes were asked.
   */
  public interface Findings {
    Findings NONE = snapshot -> List.of();

    List<Change> changes(Snapshot snapshot);

    /** Returns these findings, followed by later ones. */
    default Findings and(Findings later) {
      return snapshot ->
          Stream.concat(changes(snapshot).stream(), later.changes(applyTo(snapshot)).stream())
              .toList();
    }

    /** Returns a copy of the state with the findings, which is not committed. */
    default Snapshot applyTo(Snapshot snapshot) {
      List<Change> changes = changes(snapshot);
      return changes.isEmpty()
          ? snapshot
          : snapshot.apply(snapshot.index() + 1, snapshot.at(), changes).snapshot();
    }

    /**
     * Returns a decision that applies the findings, and then decides the request. Both are
     * committed together, or neither if the request is rejected.
     */
    default <R> Decision<R> before(Decision<R> request) {
      if (this == NONE) {
        return request;
      }
      return (draft, context) -> {
        StagedChanges staged = new StagedChanges(draft, context);
        changes(draft).forEach(staged::add);
        Verdict<R> verdict = request.decide(staged.snapshot(), context);
        return verdict instanceof Verdict.Accepted<R> accepted
            ? Verdict.accept(
                Stream.concat(staged.changes().stream(), accepted.changes().stream()).toList(),
                accepted.reply())
            : verdict;
      };
    }
  }

  /** A deploy's final request, and what to store before that request. */
  public record Prepared(DeployRequest request, Findings findings) {
    public Prepared after(Findings earlier) {
      return new Prepared(request, earlier.and(findings));
    }
  }

  /**
   * Evaluates the nodes' answers. The returned request asks the nodes to create its {@link
   * MissingPaths}, if the caller is allowed to ask for that.
   */
  public Prepared complete(
      Map<NodeId, HostPathsResponse> answers, Instant now, Permissions caller) {
    MissingPaths missing =
        new MissingPaths(before, planned, (node, path) -> isMissing(answers.get(node), path));
    DeployRequest.Builder builder = request.toBuilder();
    builder
        .getSpecBuilder()
        .getServicesBuilderList()
        .forEach(service -> service.setSpec(missing.create(service.getSpec())));
    DeployRequest creating = builder.build();
    Optional<Snapshot> outcome =
        creating.equals(request) ? Optional.empty() : outcomeIfAllowed(creating, now, caller);
    return outcome.isPresent()
        ? new Prepared(creating, findings(outcome.get(), answers))
        : new Prepared(request, findings(planned, answers));
  }

  private boolean isMissing(@Nullable HostPathsResponse answer, String path) {
    int index = survey.paths().indexOf(path);
    return answer != null
        && index >= 0
        && answer.getContentsCount() == survey.paths().size()
        && answer.getContents(index) == HostPathContent.PATH_MISSING;
  }

  private Optional<Snapshot> outcomeIfAllowed(
      DeployRequest creating, Instant now, Permissions caller) {
    try {
      return DeployControl.outcome(before, creating, now, caller);
    } catch (RejectedException _) {
      // The original request stays, and then fails because its path is missing.
      return Optional.empty();
    }
  }

  private Findings findings(Snapshot outcome, Map<NodeId, HostPathsResponse> answers) {
    Snapshot answered = findings(outcome, answers, Map.of()).applyTo(outcome);
    Set<String> grouped = new HashSet<>();
    Map<String, Set<HostPathGroup>> byPath = new HashMap<>();
    for (Service service : StackMembers.services(answered, survey.stack())) {
      List<HostPathMount> mounts = HostPathMount.of(service.spec());
      if (!mounts.isEmpty() && !grouped.contains(service.name())) {
        HostPathGroup group = HostPathGroups.plan(answered, service);
        grouped.addAll(group.getServicesList());
        byPath.computeIfAbsent(mounts.getFirst().path(), key -> new LinkedHashSet<>()).add(group);
      }
    }
    return findings(outcome, answers, byPath);
  }

  private Findings findings(
      Snapshot outcome,
      Map<NodeId, HostPathsResponse> answers,
      Map<String, Set<HostPathGroup>> groups) {
    return snapshot ->
        survey.changes(
            snapshot,
            answers,
            state ->
                followData(snapshot, outcome, state, answers)
                    .clearGroups()
                    .addAllGroups(groups.getOrDefault(state.getPath(), Set.of()))
                    .build());
  }

  /**
   * Moves a path's record to the only node with data, if the recorded nodes have none or are gone.
   * Only a deploy does that: at any other time, the operator may still be copying the files.
   */
  private HostPathState.Builder followData(
      Snapshot snapshot,
      Snapshot outcome,
      HostPathState state,
      Map<NodeId, HostPathsResponse> answers) {
    // Nested paths move together, so the outermost one decides.
    HostPaths records = new HostPaths(snapshot.table(StoredKinds.HOST_PATHS), survey.stack());
    HostPathMount outer =
        records
            .services(outcome.services())
            .flatMap(service -> HostPathMount.of(service.spec()).stream())
            .filter(mount -> mount.writes() && mount.overlaps(state.getPath()))
            .min(Comparator.comparingInt(mount -> mount.path().length()))
            .filter(mount ->
                survey.paths().contains(mount.path()) && state.getPath().startsWith(mount.path()))
            .orElse(null);
    HostPathState.Builder next = state.toBuilder();
    if (outer == null) {
      return next;
    }
    HostPathState tree = survey.withAnswers(snapshot, records.get(outer.path()), answers);
    Set<NodeId> answered = answers.keySet();
    List<NodeId> data =
        HostPaths.nodesWith(tree, HostPathContent.PATH_DATA).stream()
            .filter(node -> !tree.getStaleNodesList().contains(node.value()))
            .toList();
    if (data.size() == 1
        && answered.containsAll(data)
        && records.uses(outer).stream()
            .allMatch(use ->
                HeldPaths.obstacle(snapshot, outer.path(), new NodeId(use.getNodeId())).isEmpty())
        && records.uses(outer).stream()
            .allMatch(use ->
                hasNothing(snapshot, tree, use, answered)
                    && !isDeclared(use)
                    && admits(use, data.getFirst()))) {
      next.getUsesBuilderList()
          .forEach(use -> use.setNodeId(data.getFirst().value()).clearConverted());
    }
    return next;
  }

  private boolean isDeclared(HostPathUse use) {
    return planned.nodes().contains(new NodeId(use.getNodeId()))
        && planned
            .serviceNamed(use.getService())
            .map(service ->
                service.spec().getAnnotations().getLabelsOrDefault(ProjectLabels.NODE, ""))
            .filter(use.getNodeId()::equals)
            .isPresent();
  }

  private boolean admits(HostPathUse use, NodeId id) {
    return planned
        .nodes()
        .find(id)
        .filter(node ->
            planned.serviceNamed(use.getService()).stream()
                .allMatch(service -> VolumeUsers.admits(service, node)))
        .isPresent();
  }

  private static boolean hasNothing(
      Snapshot snapshot, HostPathState state, HostPathUse use, Set<NodeId> answered) {
    NodeId node = new NodeId(use.getNodeId());
    if (!snapshot.nodes().contains(node)) {
      return true;
    }
    HostPathContent content =
        state.getContentsOrDefault(node.value(), HostPathContent.PATH_UNCHECKED);
    return answered.contains(node)
        && (content == HostPathContent.PATH_EMPTY || content == HostPathContent.PATH_MISSING)
        && snapshot
            .tasksOnInOrder(node)
            .filter(Task::occupiesNode)
            .flatMap(task -> HostPathMount.binds(task.template().spec()))
            .noneMatch(mount -> mount.writes() && mount.overlaps(state.getPath()));
  }
}
