package dev.swarm.cli.client.command.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.FakeDaemon;
import dev.swarm.cli.client.command.CommandRunner;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(15)
class ConvergenceTest {
  private static final String ROLLBACK_COMPLETED =
      "{'State':'rollback_completed','Message':'rollback completed'}";
  private static final String OLD_FAILURE =
      "{'ID':'t6','Slot':1,'Version':{'Index':5},'Status':{'State':'failed','Err':'exit 2'}},";
  private static final String NEW_FAILURE =
      "{'ID':'t7','Slot':1,'Version':{'Index':12},'Status':{'State':'failed','Err':'exit 3'}},";

  @TempDir private Path folder;

  private static String service(String name, String mode) {
    return "{'ID':'id-"
        + name
        + "','Version':{'Index':9},'Spec':{'Name':'"
        + name
        + "','TaskTemplate':{'ContainerSpec':{'Image':'bb'}},'Mode':"
        + mode
        + "}"
        + (mode.contains("Job") ? ",'JobStatus':{'JobIteration':{'Index':4}}" : "")
        + "}";
  }

  private static String replicated(int replicas) {
    return "{'Replicated':{'Replicas':" + replicas + "}}";
  }

  private static String task(String id, int slot, String state, String desired, String error) {
    return ("{'ID':'%s','Slot':%d,'NodeID':'n1','CreatedAt':'2026-01-01T00:00:0%s','DesiredState':'%s',"
                + "'JobIteration':{'Index':4},'Status':{'State':'%s','Err':'%s'}}")
        .formatted(id, slot, id.substring(id.length() - 1), desired, state, error);
  }

  /**
   * Runs {@code service create}.
   *
   * @param polls the task list for each poll; the last one repeats
   */
  private Outcome create(String mode, List<List<String>> polls) throws IOException {
    return create(
        service("x", mode)
            .replace("'TaskTemplate':{", "'TaskTemplate':{'RestartPolicy':{'Condition':'none'},"),
        polls,
        "false");
  }

  private Outcome create(String service, List<List<String>> polls, String command)
      throws IOException {
    AtomicInteger poll = new AtomicInteger();
    return new CommandRunner(
            folder,
            request -> {
              if (request.path().startsWith("/tasks?")) {
                int at = Math.min(poll.get(), polls.size() - 1);
                return FakeDaemon.ok("[" + String.join(",", polls.get(at)) + "]");
              }
              if (request.path().equals("/nodes")) {
                poll.incrementAndGet();
                return FakeDaemon.ok("[{'ID':'n1','Status':{'State':'ready'}}]");
              }
              if (request.path().startsWith("/services/create")) {
                return FakeDaemon.ok("{'ID':'id-x'}");
              }
              return request.path().startsWith("/services/")
                  ? FakeDaemon.ok(service)
                  : FakeDaemon.error(404, "not here");
            })
        .run("service", "create", "--no-resolve-image", "--name", "x", "bb", command);
  }

  @Test
  void serviceWhoseTasksAllCompletedIsReportedComplete() throws IOException {
    Outcome outcome =
        create(
            replicated(1),
            List.of(
                List.of(task("t1", 1, "running", "running", "")),
                List.of(task("t1", 1, "complete", "shutdown", ""))));
    assertTrue(outcome.out().endsWith("verify: Service x complete\n"), outcome.out());
    assertEquals(0, outcome.code());
  }

  @Test
  void permanentTaskFailureExitsWithOneAndPrintsTheError() throws IOException {
    Outcome outcome =
        create(
            replicated(2),
            List.of(
                List.of(
                    task("t1", 1, "complete", "shutdown", ""),
                    task("t2", 2, "failed", "shutdown", "task: non-zero exit (1)"))));
    assertEquals(
        "1 of 2 tasks failed, and the restart policy allows no further attempts: task x.2 on node"
            + " n1: task: non-zero exit (1)\n",
        outcome.err());
    assertEquals(1, outcome.code());
  }

  @Test
  void serviceCreateReturnsIfOneTaskEndedPermanentlyAndOthersRun() throws IOException {
    Outcome outcome =
        create(
            replicated(2),
            List.of(
                List.of(
                    task("t1", 1, "complete", "shutdown", ""),
                    task("t2", 2, "running", "running", ""))));
    assertTrue(outcome.out().endsWith("verify: Service x converged\n"), outcome.out());
    assertEquals(0, outcome.code());
    Outcome bad =
        create(
            replicated(2),
            List.of(
                List.of(
                    task("t1", 1, "rejected", "shutdown", "No such image: bb"),
                    task("t2", 2, "running", "running", ""))));
    assertTrue(bad.err().contains("No such image: bb"), bad.err());
    assertEquals(1, bad.code());
  }

  @Test
  void jobFailsUnlessItsFailedTaskIsRetried() throws IOException {
    String mode = "{'ReplicatedJob':{'MaxConcurrent':1,'TotalCompletions':1}}";
    Outcome outcome =
        create(
            mode,
            List.of(
                List.of(task("t1", 0, "running", "complete", "")),
                List.of(task("t1", 0, "failed", "shutdown", "task: non-zero exit (1)"))));
    assertTrue(outcome.err().contains("task: non-zero exit (1)"), outcome.err());
    assertEquals(1, outcome.code());
    Outcome retried =
        create(
            mode,
            List.of(
                List.of(
                    task("t1", 0, "failed", "shutdown", "task: non-zero exit (1)"),
                    task("t2", 0, "pending", "ready", "")),
                List.of(
                    task("t1", 0, "failed", "shutdown", "task: non-zero exit (1)"),
                    task("t2", 0, "complete", "complete", ""))));
    assertTrue(retried.out().endsWith("verify: job complete\n"), retried.out());
    assertEquals(0, retried.code());
  }

  @Test
  void repeatedFailuresShowTheErrorAndPrintAdviceOnce() throws IOException {
    String missing = "no such user: bb";
    Outcome outcome =
        create(
            service("x", replicated(1)),
            List.of(
                List.of(task("t1", 1, "preparing", "running", "")),
                List.of(task("t1", 1, "rejected", "shutdown", missing)),
                List.of(
                    task("t1", 1, "rejected", "shutdown", missing),
                    task("t2", 1, "new", "ready", "next try at 12:00:05 UTC")),
                List.of(
                    task("t2", 1, "rejected", "shutdown", missing),
                    task("t3", 1, "preparing", "running", "")),
                // The daemon no longer lists older failed tasks, but the client remembers them.
                List.of(
                    task("t3", 1, "rejected", "shutdown", missing),
                    task("t4", 1, "assigned", "running", "")),
                List.of(task("t4", 1, "preparing", "running", "")),
                List.of(
                    task("t4", 1, "rejected", "shutdown", missing),
                    task("t5", 1, "assigned", "running", "")),
                List.of(task("t5", 1, "running", "running", ""))),
            "top");
    assertEquals(
        """
        id-x
        overall progress: 0 out of 1 tasks
        1/1: preparing
        1/1: no such user: bb
        1/1: no such user: bb (tried once)
        1/1: no such user: bb (tried twice)
        1/1: no such user: bb (tried repeatedly)
        overall progress: 1 out of 1 tasks
        1/1: running
        verify: Waiting 5 seconds to verify that tasks are stable...
        verify: Service x converged
        """,
        outcome.out());
    assertEquals(1, outcome.err().split("failing repeatedly", -1).length - 1, outcome.err());
    assertTrue(outcome.err().contains("swarm service ps --no-trunc x"), outcome.err());
    assertEquals(0, outcome.code());
  }

  @Test
  void severalServicesAreAwaitedConcurrently() throws IOException {
    AtomicInteger polls = new AtomicInteger();
    Outcome outcome =
        new CommandRunner(
                folder,
                request -> {
                  String path = request.path();
                  if (path.startsWith("/tasks?")) {
                    int poll = polls.getAndIncrement() / 2; // a poll lists tasks twice
                    String a = poll < 6 ? "preparing" : "running";
                    return FakeDaemon.ok(
                        "["
                            + task("t1", 1, path.contains("id-a") ? a : "running", "running", "")
                            + "]");
                  }
                  if (path.equals("/nodes")) {
                    return FakeDaemon.ok("[{'ID':'n1','Status':{'State':'ready'}}]");
                  }
                  return FakeDaemon.ok(
                      request.method().equals("POST")
                          ? "{}"
                          : service(path.contains("a") ? "a" : "b", replicated(1)));
                })
            .run("service", "scale", "id-a=1", "b=1");
    assertEquals(
        List.of(
            "id-a scaled to 1",
            "b scaled to 1",
            "id-a overall progress: 0 out of 1 tasks",
            "id-a 1/1: preparing",
            "b overall progress: 1 out of 1 tasks",
            "b 1/1: running",
            "b verify: Waiting 5 seconds to verify that tasks are stable...",
            "id-a overall progress: 1 out of 1 tasks",
            "id-a 1/1: running",
            "id-a verify: Waiting 5 seconds to verify that tasks are stable...",
            "b verify: Service b converged",
            "id-a verify: Service id-a converged"),
        outcome.out().lines().toList());
    assertEquals(0, outcome.code());
    assertFalse(outcome.out().contains("Service id-b"), outcome.out());
  }

  @Test
  void interruptMessageSaysThatTheServiceContinues() {

    assertEquals(
        "\n"
            + "Service db continues in the background; run 'swarm service ps db' to check its"
            + " progress.\n",
        ServiceWaiter.interruptMessage(List.of(ServiceWaiter.Watched.changed("2", "db", 0))));
  }

  /**
   * Runs an update that pauses.
   *
   * @param task the JSON of the task that caused the pause; empty if it no longer exists
   */
  private Outcome stopped(String state, String what, String task) throws IOException {
    String stopped =
        service("x", replicated(1)).replaceFirst("}$", "")
            + ",'UpdateStatus':{'State':'"
            + state
            + "','Message':'"
            + what
            + " due to failure or early termination of task t7'}}";
    return new CommandRunner(
            folder,
            request ->
                switch (request.path().replaceAll("\\?.*", "")) {
                  case "/services/x", "/services/id-x" -> FakeDaemon.ok(stopped);
                  case "/tasks" -> FakeDaemon.ok("[" + task + "]");
                  case "/nodes" -> FakeDaemon.ok("[{'ID':'n1','Description':{'Hostname':'one'}}]");
                  default -> FakeDaemon.ok("{}");
                })
        .run("service", "update", "--force", "x");
  }

  @Test
  void pausedUpdateNamesTheFailedTaskNodeAndError() throws IOException {
    String task =
        "{'ID':'t7','Slot':2,'NodeID':'n1','Status':{'State':'failed','Err':'task: non-zero exit"
            + " (1)'}}";
    Outcome paused = stopped("paused", "update paused", task);
    assertEquals(
        "service update paused: task x.2 on node one: task: non-zero exit (1)\n",
        paused.err().lines().findFirst().orElseThrow() + "\n");
    assertEquals(1, paused.code());
    assertTrue(paused.err().contains("swarm service rollback x"));
    Outcome rollback = stopped("rollback_paused", "rollback paused", task);
    assertTrue(
        rollback.err().startsWith("service rollback paused: task x.2 on node one: "),
        rollback.err());
    assertTrue(
        stopped("paused", "update paused", "")
            .err()
            .startsWith("service update paused: update paused due to failure"));
    String ended =
        "{'ID':'t7','Slot':1,'Status':{'State':'complete','ContainerStatus':{'ExitCode':0}}}";
    assertTrue(
        stopped("paused", "update paused", ended)
            .err()
            .startsWith("service update paused: task x.1: complete, exit code 0\n"));
  }

  @Test
  void rolledBackUpdateExitsWithOne() throws IOException {
    AtomicInteger polls = new AtomicInteger();
    Function<FakeDaemon.Request, String> daemon =
        request ->
            switch (request.path().replaceAll("\\?.*", "")) {
              case "/services/x", "/services/id-x" ->
                  FakeDaemon.ok(
                      service("x", replicated(1)).replaceFirst("}$", "")
                          + (polls.incrementAndGet() < 6
                              ? ",'UpdateStatus':{'State':'rollback_started','Message':'update"
                                  + " rolled back due to failure or early termination of task t7'}}"
                              : ",'UpdateStatus':{'State':'rollback_completed','Message':'rollback"
                                  + " completed'}}"));
              case "/tasks" ->
                  FakeDaemon.ok(
                      "["
                          + (request.path().contains("_up-to-date") ? "" : NEW_FAILURE)
                          + task("t8", 1, "running", "running", "")
                          + "]");
              case "/nodes" -> FakeDaemon.ok("[{'ID':'n1','Status':{'State':'ready'}}]");
              default -> FakeDaemon.ok("{}");
            };
    Outcome outcome = new CommandRunner(folder, daemon).run("service", "update", "--force", "x");
    assertEquals(rolledBack("x", "task x.1: exit 3"), outcome.err());
    assertEquals(1, outcome.code());
  }

  private static String rolledBack(String service, String cause) {
    return "the update of service %s was rolled back: %s\n".formatted(service, cause)
        + "The service has its previous specification. Fix the cause and update it again.\n";
  }

  /**
   * Returns a runner whose daemon completes a rollback before the client's first poll.
   *
   * @param history the tasks besides the running one
   */
  private CommandRunner instantRollback(String name, String history) {
    AtomicBoolean updated = new AtomicBoolean();
    String running = task("t1", 1, "running", "running", "");
    return new CommandRunner(
        folder,
        request -> {
          updated.compareAndSet(false, request.path().contains("/update"));
          String service =
              service(name, replicated(1)).replaceFirst("}$", ",'UpdateStatus':")
                  + (updated.get() ? ROLLBACK_COMPLETED : "null")
                  + "}";
          return FakeDaemon.ok(
              switch (request.path().replaceAll("\\?.*", "")) {
                case "/info" -> "{'Swarm':{'ControlAvailable':true}}";
                case "/services" -> "[" + service + "]";
                case "/networks" -> "[]";
                case "/nodes" -> "[{'ID':'n1','Status':{'State':'ready'}}]";
                case "/tasks" ->
                    "[" + (request.path().contains("_up-to-date") ? "" : history) + running + "]";
                default -> service;
              });
        });
  }

  @Test
  void aRollbackBetweenTwoPollsFailsTheUpdateAndNamesTheCause() throws IOException {
    Outcome outcome =
        instantRollback("x", OLD_FAILURE + NEW_FAILURE)
            .run("service", "update", "--force", "--quiet", "x");
    assertEquals(rolledBack("x", "task x.1: exit 3"), outcome.err());
    assertEquals(1, outcome.code());
  }

  @Test
  void aRollbackFailsTheUpdateEvenIfTheFailedTaskIsGone() throws IOException {
    Outcome outcome = instantRollback("x", OLD_FAILURE).run("service", "update", "--force", "x");
    assertTrue(
        outcome.err().contains("rolled back: the cause is unknown because the task history has no"),
        outcome.err());
    assertEquals(1, outcome.code());
  }

  @Test
  void stackDeployExitsWithOneIfAServiceIsRolledBack() throws IOException {
    Outcome outcome = deploy(instantRollback("s_x", NEW_FAILURE));
    assertTrue(outcome.err().startsWith(rolledBack("s_x", "task s_x.1: exit 3")), outcome.err());
    assertEquals(1, outcome.code());
  }

  private static Outcome deploy(CommandRunner run) throws IOException {
    return run.withStdin("services: {x: {image: bb}}")
        .run("stack", "deploy", "--detach=false", "--resolve-image=never", "-c", "-", "s");
  }

  @ParameterizedTest
  @ValueSource(strings = {"service rollback x", "service update --rollback x"})
  void aRequestedRollbackSucceeds(String line) throws IOException {
    Outcome outcome = instantRollback("x", NEW_FAILURE).run(line.split(" "));
    assertTrue(outcome.out().endsWith("rollback: rollback completed\n"), outcome.out());
    assertEquals(0, outcome.code());
  }
}
