package dev.swarm.core.control.volume;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.data.volume.PathHomes;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PathHome;
import dev.swarm.core.model.spec.HostData;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.model.wire.VolumeProtocol;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.HostPaths;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathsResponse;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * Asks the nodes whether they have a copy of the host paths that a requested spec would leave, and
 * records their answers for the request's admission.
 *
 * @param home the name of a service outside a project
 */
public record PathCopySurvey(HostPathSurvey questions, Optional<String> home) {
  /** Returns a survey if the spec's constraints exclude a node on which the service has written. */
  public static Optional<PathCopySurvey> of(Snapshot snapshot, ServiceSpec spec) {
    boolean ofProject = ProjectLabels.isProject(spec.getAnnotations());
    // A project's service also leaves a removed node by dropping its constraints.
    if ((spec.getTask().getPlacement().getConstraintsCount() == 0 && !ofProject)
        || !snapshot.has(ClusterFeature.DATA_SAFETY)
        || HostData.writtenPaths(spec.getTask()).isEmpty()) {
      return Optional.empty();
    }
    String name = spec.getAnnotations().getName();
    List<String> constraints = HostPaths.constraints(spec);
    if (snapshot
        .serviceNamed(name)
        .filter(old -> HostPaths.constraints(old.spec()).equals(constraints))
        .isPresent()) {
      return Optional.empty();
    }
    String stack = StackLabel.of(spec.getAnnotations());
    List<NodeId> nodes = HostPathSurvey.readyNodes(snapshot);
    if (ofProject) {
      List<String> paths =
          new HostPaths(snapshot.table(StoredKinds.HOST_PATHS), stack)
              .all()
              .filter(path ->
                  path.getUsesList().stream()
                      .anyMatch(use ->
                          use.getService().equals(name)
                              && !use.getConstraintsList().equals(constraints)))
              .map(HostPathState::getPath)
              .limit(VolumeProtocol.HOST_PATHS_MAX)
              .toList();
      return paths.isEmpty()
          ? Optional.empty()
          : Optional.of(
              new PathCopySurvey(new HostPathSurvey(stack, paths, nodes), Optional.empty()));
    }
    return snapshot
        .table(StoredKinds.PATH_HOMES)
        .find(name)
        .map(record ->
            record.state().getLocalPathsList().stream()
                .limit(VolumeProtocol.HOST_PATHS_MAX)
                .toList())
        .filter(paths -> !paths.isEmpty())
        .map(paths ->
            new PathCopySurvey(new HostPathSurvey(stack, paths, nodes), Optional.of(name)));
  }

  /** Whether a node's answer shows that a task has nothing to lose there. */
  public static boolean isEmpty(HostPathContent content) {
    return content == HostPathContent.PATH_EMPTY
        || content == HostPathContent.PATH_MISSING
        || content == HostPathContent.PATH_SPECIAL;
  }

  /** Returns the changes that store the answers. */
  public List<Change> changes(Snapshot snapshot, Map<NodeId, HostPathsResponse> answers) {
    if (home.isEmpty()) {
      return questions.changes(snapshot, answers, UnaryOperator.identity());
    }
    return snapshot.table(StoredKinds.PATH_HOMES).find(home.get()).stream()
        .map(record -> withAnswers(record, answers))
        .toList();
  }

  private Change withAnswers(PathHome record, Map<NodeId, HostPathsResponse> answers) {
    List<Integer> all = IntStream.range(0, questions.paths().size()).boxed().toList();
    // A node does not expand a template, so its answer says nothing about such a path.
    List<Integer> needed =
        all.stream()
            .filter(i ->
                questions.paths().get(i).contains("{{")
                    || !isEmpty(content(answers, record.node(), i)))
            .toList();
    List<String> copies =
        questions.nodes().stream()
            .filter(node -> !node.equals(record.node()) && !needed.isEmpty())
            .filter(node ->
                needed.stream()
                    .allMatch(i -> content(answers, node, i) == HostPathContent.PATH_DATA))
            .map(NodeId::value)
            .toList();
    return PathHomes.put(
        record.state().toBuilder()
            .setEmpty(needed.isEmpty())
            .clearCopyNodeIds()
            .addAllCopyNodeIds(copies));
  }

  private HostPathContent content(Map<NodeId, HostPathsResponse> answers, NodeId node, int path) {
    HostPathsResponse answer = answers.get(node);
    return answer != null && answer.getContentsCount() == questions.paths().size()
        ? answer.getContents(path)
        : HostPathContent.PATH_UNCHECKED;
  }
}
