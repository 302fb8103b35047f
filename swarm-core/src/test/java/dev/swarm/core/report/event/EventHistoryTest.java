package dev.swarm.core.report.event;

import static dev.swarm.core.report.event.HistoryFixture.spec;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.ListEventsRequest;
import dev.swarm.v1.ListEventsResponse;
import dev.swarm.v1.Problem;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.ServiceSpec;
import java.io.ByteArrayInputStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EventHistoryTest {
  private final HistoryFixture swarm = new HistoryFixture();

  @BeforeEach
  void createServices() {
    swarm.put(spec("shop_web", "shop"), "ci");
    swarm.put(spec("shop_db", "shop"), "ci");
    swarm.put(spec("solo", ""), "root");
  }

  private static long total(List<HistoryEvent> events, String kind) {
    return events.stream()
        .filter(event -> event.getKind().equals(kind))
        .mapToLong(HistoryEvent::getCount)
        .sum();
  }

  @Test
  void repetitionsFoldAfterTheFirstFewAndSurviveARaftSnapshot() throws Exception {
    for (int i = 0; i < 9; i++) {
      swarm.crash("solo", 3);
      swarm.pass(Duration.ofSeconds(10));
      swarm.state = ImageReader.read(new ByteArrayInputStream(swarm.image()));
    }

    String failure = "task-failed|service/solo||exit code 3";
    assertEquals(
        List.of(failure, failure, failure, failure, failure + " x5"),
        swarm.lines("solo").subList(1, 6));
    HistoryEvent last = swarm.events("solo").getLast();
    assertEquals(40, last.getTime().getSeconds() - last.getFirstTime().getSeconds());
    assertEquals(
        List.of("task9", "a", 3), List.of(last.getTaskId(), last.getNode(), last.getExitCode()));
  }

  @Test
  void crashLoopOfADayStaysWithinTheLimitsAndEvictsOnlyItsOwnEvents() throws Exception {
    swarm.crash("shop_db", 2);
    swarm.crash("solo", 2);
    List<String> others =
        Stream.concat(swarm.lines("shop_db").stream(), swarm.lines("solo").stream()).toList();
    int emptyBytes = swarm.image().length;

    // With 250 exit codes, nothing folds.
    for (int i = 0; i < 24 * 360; i++) {
      swarm.crash("shop_web", 1 + i % 250);
      swarm.pass(Duration.ofSeconds(10));
      assertTrue(swarm.state.table(StoredKinds.EVENTS).size() <= EventRetention.COUNT_MAX);
    }

    assertEquals(
        others,
        Stream.concat(swarm.lines("shop_db").stream(), swarm.lines("solo").stream()).toList());
    assertEquals("service-created", swarm.events("shop_web").getFirst().getKind());
    assertEquals("task" + (2 + 24 * 360), swarm.events("shop_web").getLast().getTaskId());
    assertTrue(swarm.image().length - emptyBytes < 1 << 20);
  }

  @Test
  void crashLoopWithOneCauseIsCountedWholeInFewEvents() throws Exception {
    for (int i = 0; i < 24 * 360; i++) {
      swarm.crash("solo", 1);
      swarm.pass(Duration.ofSeconds(10));
    }
    assertEquals(24 * 360, total(swarm.events("solo"), "task-failed"));
    assertEquals(1 + 24 * EventHistory.ALIKE_MAX, swarm.events("solo").size());
  }

  @Test
  void manyObjectsOfOneStackDoNotEvictAnotherStack() throws Exception {
    IntStream.range(0, 20).forEach(code -> swarm.crash("solo", code + 1));
    for (int i = 0; i < EventRetention.COUNT_MAX + 100; i++) {
      swarm.put(spec("busy_" + i, "busy"), "ci");
    }
    assertEquals(21, swarm.events("solo").size());
    assertEquals(2, swarm.events("shop").size());
  }

  @Test
  void thousandsOfFailuresInOneEntryAddFewBytes() throws Exception {
    swarm.fail("solo", 5000, 1, number -> "container " + number + " is broken");
    assertEquals(5000, total(swarm.events("solo"), "task-failed"));
    assertTrue(swarm.entryBytes < 4000, () -> swarm.entryBytes + " bytes");
  }

  @Test
  void entryWithTooManyEventsCountsTheRest() throws Exception {
    swarm.commit(
        IntStream.range(0, 1200)
            .<Change>mapToObj(i ->
                new Change.PutService(
                    Service.create(
                        new ServiceId("s" + i),
                        spec("s" + i, "").build(),
                        Endpoint.getDefaultInstance(),
                        1)))
            .toList());
    assertEquals(200, total(swarm.events(""), "omitted"));
  }

  @Test
  void eventsNameChangedVariablesButHoldNoValue() throws Exception {
    ServiceSpec.Builder spec = spec("solo", "");
    spec.getReplicatedBuilder().setReplicas(2);
    spec.getTaskBuilder()
        .getContainerBuilder()
        .addEnv("PIN=hush")
        .addEnv("KEY: hush=x")
        .addArgs("hush");
    swarm.put(spec, "alice");
    swarm.fail("solo", 1, 0, _ -> "starting container failed: no such file: hush");
    swarm.fail("solo", 1, 7, _ -> "hush");

    assertEquals(
        List.of(
            "service-updated|service/solo|alice|args, env PIN, replicas 1 → 2",
            "task-failed|service/solo||starting container failed (hidden)",
            "task-failed|service/solo||exit code 7: (hidden)"),
        swarm.lines("solo").subList(1, 4));
    assertFalse(swarm.events("").toString().contains("hush"));
  }

  @Test
  void largestEventFitsItsEstimate() throws Exception {
    String text = "é".repeat(5000);
    swarm.commit(
        List.of(new Change.Remove(StoredKinds.USERS, "none")),
        Map.of(0, new UserRequest(text, "PromoteStack", text, text, false)));
    assertEquals("request", swarm.events("").getLast().getKind());
    int taskAndNode = 200;
    assertTrue(swarm.entryBytes + taskAndNode < EventHistory.EVENT_BYTES_MAX);
  }

  @Test
  void onlyAdministratorsSeeTheirOtherRequests() throws Exception {
    swarm.commit(
        List.of(new Change.Remove(StoredKinds.USERS, "bob")),
        Map.of(0, new UserRequest("root", "RemoveUser", "bob", "", true)));
    assertEquals("request|user/bob|root|remove user", swarm.lines("").getLast());

    for (Role role : List.of(Role.VIEWER, Role.DEPLOYER)) {
      Principal user = new Principal("u", role, List.of("*"), List.of());
      ListEventsResponse seen = swarm.list(ListEventsRequest.newBuilder(), Permissions.of(user));
      assertEquals(swarm.events("").subList(0, 3), seen.getEventsList());
      assertEquals(seen, new ResponseFilter(user, swarm.state).apply(Role.VIEWER, seen));
    }
  }

  @Test
  void queriesSelectByTimeCursorAndName() throws Exception {
    long cursor = swarm.list(ListEventsRequest.newBuilder(), Permissions.ALL).getCursor();
    var between = Durations.toWire(swarm.now.plusSeconds(30));
    swarm.pass(Duration.ofMinutes(1));
    swarm.commit(List.of(new Change.RemoveService(new ServiceId("solo"))));

    assertEquals(
        1,
        swarm
            .list(ListEventsRequest.newBuilder().setAfter(cursor), Permissions.ALL)
            .getEventsCount());
    assertEquals(
        1,
        swarm
            .list(ListEventsRequest.newBuilder().setSince(between), Permissions.ALL)
            .getEventsCount());
    assertEquals(
        3,
        swarm
            .list(ListEventsRequest.newBuilder().setUntil(between), Permissions.ALL)
            .getEventsCount());
    assertEquals("service-removed|service/solo||", swarm.lines("solo").getLast());
    assertThrows(RejectedException.class, () -> swarm.events("sol"));
  }

  @Test
  void problemIsRecordedOnceAndEndsAndAWeekLaterAllIsGone() throws Exception {
    Problem problem =
        Problem.newBuilder()
            .setKind("TasksPending")
            .setObject("service/shop_db")
            .setSeverity(Problem.Severity.WARNING)
            .setSince(Durations.toWire(swarm.now))
            .setSummary("no room")
            .build();
    swarm.accept(ProblemEvents.record(List.of(problem)));
    assertEquals(2, swarm.events("shop").size());

    for (List<Problem> found :
        List.of(List.of(problem), List.of(problem), List.<Problem>of(), List.<Problem>of())) {
      swarm.pass(ProblemEvents.PERIOD);
      swarm.accept(ProblemEvents.record(found));
    }
    assertEquals(
        List.of("problem|service/shop_db||no room", "problem-ended|service/shop_db||TasksPending"),
        swarm.lines("shop").stream().skip(2).toList());

    swarm.pass(Duration.ofDays(7).plusSeconds(1));
    swarm.accept(ProblemEvents.record(List.of()));
    assertTrue(swarm.state.table(StoredKinds.EVENTS).isEmpty());
  }

  @Test
  void swarmBelowTheFeatureLevelRecordsNothing() {
    swarm.cluster.cluster(FeatureLevel.MINIMUM, 1);
    swarm.state = swarm.cluster.snapshot();
    swarm.put(spec("web", ""), "root");
    assertTrue(swarm.state.table(StoredKinds.EVENTS).isEmpty());
    assertThrows(RejectedException.class, () -> swarm.events(""));
  }
}
