package dev.swarm.core.report.event;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.loop.Controllers;
import dev.swarm.core.loop.Draft;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.ListEventsRequest;
import dev.swarm.v1.ListEventsResponse;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.PortStatus;
import docker.swarmkit.v1.ServiceSpec;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;

/** A cluster whose entries get their events, as in the control loop. */
final class HistoryFixture {
  final ClusterFixture cluster = new ClusterFixture();
  Snapshot state;
  Instant now;
  int entryBytes;
  private int ids;

  HistoryFixture() {
    cluster.cluster(FeatureLevel.known(), 1);
    cluster.node("a");
    state = cluster.snapshot();
    now = cluster.now().truncatedTo(ChronoUnit.HOURS).plus(Duration.ofHours(1));
  }

  static ServiceSpec.Builder spec(String name, String stack) {
    ServiceSpec.Builder spec = ServiceSpecFixtures.replicated(name, 1).toBuilder();
    if (!stack.isEmpty()) {
      spec.getAnnotationsBuilder().putLabels(StackLabel.KEY, stack);
    }
    return spec;
  }

  void commit(List<Change> changes, Map<Integer, UserRequest> requests) {
    Draft draft = new Draft(Controllers.ALL, state, now, () -> "unused");
    draft.add(changes, draft.encode(changes), (_, _) -> {});
    int before = draft.bytes();
    EventRecorder.record(draft, requests);
    entryBytes = draft.bytes() - before;
    state = draft.snapshot();
  }

  void commit(List<Change> changes) {
    commit(changes, Map.of());
  }

  void accept(Decision<?> decision) {
    var context = new Decision.Context(now, state.index() + 1, () -> "unused");
    commit(((Verdict.Accepted<?>) decision.decide(state, context)).changes());
  }

  /** Creates or updates a service, whose ID is its name. */
  void put(ServiceSpec.Builder spec, String user) {
    ServiceId id = new ServiceId(spec.getAnnotations().getName());
    Service service =
        Service.create(id, spec.build(), Endpoint.getDefaultInstance(), state.index() + 1);
    commit(
        List.of(new Change.PutService(service)),
        Map.of(0, new UserRequest(user, "UpdateService", id.value(), "", false)));
  }

  /** Starts tasks in one entry, lets them fail in the next, and then removes them. */
  void fail(String service, int count, int exitCode, IntFunction<String> error) {
    List<Change> starts = new ArrayList<>();
    List<Change> failures = new ArrayList<>();
    List<Change> removals = new ArrayList<>();
    for (int i = 1; i <= count; i++) {
      TaskId id = new TaskId("task" + ++ids);
      starts.add(
          new Change.CreateTask(
              id,
              new ServiceId(service),
              new Slot.Replica(i),
              new NodeId("a"),
              TaskState.RUNNING,
              false));
      var run = new TaskStatus.Run("", 0, exitCode, PortStatus.getDefaultInstance());
      failures.add(
          Change.AdvanceTask.report(
              id, new TaskStatus(TaskState.FAILED, now, "", error.apply(i), run)));
      removals.add(new Change.RemoveTask(id));
    }
    commit(starts);
    commit(failures);
    state = state.apply(state.index() + 1, now, removals).snapshot();
  }

  void crash(String service, int exitCode) {
    fail(service, 1, exitCode, _ -> TaskPhrase.NON_ZERO_EXIT.text(exitCode));
  }

  void pass(Duration time) {
    now = now.plus(time);
  }

  List<HistoryEvent> events(String name) throws RejectedException {
    return list(ListEventsRequest.newBuilder().setName(name), Permissions.ALL).getEventsList();
  }

  ListEventsResponse list(ListEventsRequest.Builder request, Permissions caller)
      throws RejectedException {
    return EventQuery.list(state, request.build(), caller, now);
  }

  List<String> lines(String name) throws RejectedException {
    return events(name).stream()
        .map(event ->
            String.join(
                    "|", event.getKind(), event.getObject(), event.getUser(), event.getMessage())
                + (event.getCount() > 1 ? " x" + event.getCount() : ""))
        .toList();
  }

  byte[] image() throws IOException {
    var image = new ByteArrayOutputStream();
    ImageWriter.write(state, image);
    return image.toByteArray();
  }
}
