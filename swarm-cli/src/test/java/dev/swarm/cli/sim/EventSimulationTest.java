package dev.swarm.cli.sim;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.report.event.EventQuery;
import dev.swarm.v1.ListEventsRequest;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks the events that the real control loop records. */
class EventSimulationTest extends SimRemedyScenario {
  private List<String> events(String name) {
    ListEventsRequest request = ListEventsRequest.newBuilder().setName(name).build();
    return assertDoesNotThrow(
            () -> EventQuery.list(state(), request, Permissions.ALL, state().at()))
        .getEventsList()
        .stream()
        .map(event -> event.getKind() + " " + event.getObject() + " " + event.getMessage())
        .toList();
  }

  private void assertInOrder(String name, String... starts) {
    List<String> events = events(name);
    Iterator<String> next = events.iterator();
    for (String start : starts) {
      boolean found = false;
      while (!found && next.hasNext()) {
        found = next.next().startsWith(start);
      }
      assertTrue(found, () -> start + " is missing in\n" + String.join("\n", events));
    }
  }

  @Test
  void lostNodeAndItsTasksAreRecordedThroughElections() {
    simulate(
        "--managers=3 --workers=3",
        () -> {
          run("swarm service create --name=web --replicas=3 web:0 serve\nidle");
          run("fault power-off --for=120s host-0\nsleep 60s\nfault election managers\nsleep 200s");
          assertInOrder(
              "",
              "service-created service/web image web:0",
              "node-down node/host-0",
              "task-lost service/web node down since",
              "node-ready node/host-0");
          assertEquals(
              1,
              events("").stream().filter(line -> line.startsWith("node-down node/host-0")).count());
        });
  }

  @Test
  void failedUpdateIsRecordedWithItsRollback() {
    simulate(
        "",
        () -> {
          run("swarm service create --name=web --update-failure-action=rollback web:0 serve\nidle");
          run("swarm service update --image=web:1 --args=crash web &\nsleep 100s");
          assertInOrder(
              "web",
              "service-updated service/web image web:0 → web:1",
              "task-failed service/web exit code 1",
              "rollback-started",
              "service-updated service/web image web:1 → web:0",
              "rollback-completed");
        });
  }

  @Test
  void deployThatALaterChangeEndsBlamesNoService() {
    simulate(
        "",
        () -> {
          run("TAG=0 WEB=start-slowly swarm stack deploy --compose-file=web.yml shop &\nsleep 1s");
          run("swarm service update --image=web:1 --args=serve shop_web\nidle");
          assertInOrder("shop", "deploy-failed stack/shop a later change replaced shop_web");
        });
  }

  @Test
  void runsAndBackupsAreRecordedOnce() {
    simulate(
        "",
        () -> {
          run(
              "swarm service create --name=job --mode=replicated-job --schedule=@daily job:0 finish"
                  + " &\n"
                  + "idle");
          run("swarm service run job\nidle\n" + ENABLE_BACKUPS);
          assertEquals(
              List.of("service-created service/job image job:0", "job-succeeded service/job run 1"),
              events("job"));
          assertEquals(
              1, events("").stream().filter(line -> line.startsWith("backup-succeeded")).count());
        });
  }

  @Test
  void singleMemoryKillCausesAnAlertThatEnds() {
    simulate(
        "--managers=3",
        () -> {
          run("swarm alert add ops http://receiver/ok");
          run("swarm service create --name=web --restart-condition=none web:0 hog &\nsleep 5s");
          run("swarm service update --args=serve web\nfault election managers\nsleep 200s");
          assertEquals(
              List.of("TaskOutOfMemory false", "TaskOutOfMemory true"),
              simulation
                  .history()
                  .notifications()
                  .map(one -> one.kind() + " " + one.resolved())
                  .toList());
        });
  }
}
