package dev.swarm.cli.client.command.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.CommandRunner.Outcome;
import dev.swarm.cli.client.command.framework.VersionedSpec;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import io.grpc.Status;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code stack plan} and {@code stack deploy} against an in-process cluster. */
class StackDeployTest {
  /** Shortens updates and restarts. */
  private static final String FAST =
      """
      x-fast: &fast
        update_config: {monitor: 1ms}
        rollback_config: {monitor: 1ms}
        restart_policy: {delay: 1ms}
      """;

  private static final String SHOP =
      FAST
          + """
          services:
            web:
              image: web:1
              environment: {MODE: a, DB: 'hunter2-one', API_TOKEN: t1}
              configs: [site]
              secrets: [key]
              deploy: {<<: *fast, placement: {constraints: [node.role==worker]}}
            db: {image: db, deploy: {<<: *fast, placement: {constraints: [node.role==manager]}}}
          configs:
            site: {content: "listen 80\\nroot /a\\n"}
          secrets:
            key: {content: hunter2-one}
          """;

  private static final String MIGRATED =
      FAST
          + """
          services:
            app:
              image: app:1
              depends_on: {migrate: {condition: service_completed_successfully}}
              deploy: *fast
            migrate:
              image: job:1
              depends_on: {db: {condition: service_healthy}}
              deploy: {mode: replicated-job, restart_policy: {condition: none}}
            db: {image: db, deploy: *fast}
            proxy: {image: proxy, depends_on: [app], deploy: *fast}
          """;

  @TempDir static Path directory;
  private static StackTestCluster cluster;

  @BeforeAll
  static void start() throws IOException {
    cluster = new StackTestCluster(directory);
  }

  @AfterAll
  static void stop() throws IOException {
    cluster.close();
  }

  @Test
  void deployWaitsForThePromotionThatThePlanAnnounces() throws IOException {
    String file =
        FAST
            + """
            services:
              web: {image: 'web:1', deploy: {<<: *fast, labels: {dev.swarm.update-canary: '1'}}}
            """;
    cluster.deploy("trial", file);
    Set<String> old = cluster.runningTasks("trial");
    String edited = file.replace("web:1", "web:2");

    String plan = cluster.stack("plan", "trial", edited).out();
    assertTrue(plan.contains("keeps its old tasks until 1 canary is promoted"), plan);
    assertTrue(plan.contains("1 to start, 0 to restart"), plan);
    Outcome deploy = cluster.stack("deploy", "trial", edited);
    assertEquals(0, deploy.code(), deploy.err());
    assertTrue(deploy.out().contains("waits for 'swarm stack promote trial'"), deploy.out());
    assertTrue(cluster.runningTasks("trial").containsAll(old));
    String inspected = cluster.run("", "service", "inspect", "--pretty", "trial_web").out();
    assertTrue(inspected.contains("Canaries:\ttrial_web.2"), inspected);

    Outcome promote = cluster.run("", "stack", "promote", "-q", "trial");
    assertEquals("Promoted service trial_web\n", promote.out(), promote.err());
    assertTrue(cluster.run("", "stack", "status", "trial").out().endsWith("succeeded\n"));
    assertTrue(Collections.disjoint(old, cluster.runningTasks("trial")));
    assertTrue(cluster.run("", "stack", "promote", "trial").err().contains("none of its services"));
  }

  @Test
  void deployedServiceOfAnInactiveProfileIsUpdatedAndNotPruned() throws IOException {
    String file =
        FAST
            + "services: {web: {image: web, deploy: *fast}, mail: {image: mail, profiles: [mail],"
            + " deploy: *fast}}";
    cluster.deploy("profiles", file);
    assertEquals(1, cluster.runningTasks("profiles").size());
    cluster.deploy("profiles", file, "--profile=mail");
    cluster.deploy("profiles", file, "--prune");
    assertEquals(2, cluster.runningTasks("profiles").size());
    assertTrue(cluster.run(file, "stack", "config", "-c", "-").err().contains("--profile mail"));
    cluster.deploy("profiles", file.replace("image: mail", "image: 'mail:2'"));
    assertTrue(cluster.run("", "stack", "services", "profiles").out().contains("mail:2"));
  }

  @Test
  void cancelEndsADeployAndRollsItBackOnRequest() throws IOException {
    String file =
        FAST
            + "services: {web: {image: 'web:1', deploy: {<<: *fast, labels:"
            + " {dev.swarm.update-canary: '1'}}}}";
    cluster.deploy("halt", file);
    assertTrue(cluster.run("", "stack", "cancel", "halt").err().contains("has already ended"));
    Set<String> old = cluster.runningTasks("halt");
    cluster.stack("deploy", "halt", file.replace("web:1", "web:2"));

    assertTrue(
        cluster.run("", "stack", "cancel", "halt").err().contains("Paused the update of halt_web"));
    assertTrue(cluster.run("", "stack", "status", "-d", "halt").out().contains(": cancelled"));
    Outcome undone = cluster.run("", "stack", "cancel", "--rollback", "halt");
    assertEquals(0, undone.code(), undone.err());
    assertEquals(old, cluster.runningTasks("halt"));
    assertTrue(cluster.run("", "stack", "history", "halt").out().contains("Aborted"));
  }

  @Test
  void planShowsFieldsTasksAndPrunedServicesButNoSecret() throws IOException {
    assertEquals(2, cluster.stack("plan", "shop", SHOP).code());
    cluster.deploy("shop", SHOP);
    Outcome unchanged = cluster.stack("plan", "shop", SHOP);
    assertEquals("No changes: stack shop matches its Compose files.\n", unchanged.out());
    assertEquals(0, unchanged.code());

    String edited =
        SHOP.replace("web:1", "web:2")
            .replace("MODE: a", "MODE: b")
            .replace("t1", "t2")
            .replace("hunter2-one", "hunter2-two")
            .replace("root /a", "root /b")
            .replaceAll("(?m)^  db:.*\n", "");
    Outcome plan = cluster.stack("plan", "shop", edited, "--prune");
    assertEquals(
        """
        ~ secret shop_key: new version
        ~ config shop_site: new version
            - 2: (hidden)
            + 2: (hidden)
        - service shop_db: remove
            stops shop_db.1 on manager
        ~ service shop_web: update
            ~ ContainerSpec.Configs[site].ConfigID: ID -> (new config shop_site)
            ~ ContainerSpec.Env[API_TOKEN]: (hidden)
            ~ ContainerSpec.Env[DB]: (hidden)
            ~ ContainerSpec.Env[MODE]: (hidden)
            ~ ContainerSpec.Image: web:1 -> web:2
            ~ ContainerSpec.Secrets[key].SecretID: ID -> (new secret shop_key)
            restarts shop_web.1 on worker

        To print the hidden values, pass --show-values.
        Services: 0 to create, 1 to update, 1 to remove, 0 unchanged.
        Tasks: 0 to start, 1 to restart, 1 to stop.
        The result fits on the cluster.
        """,
        plan.out().replaceAll("[a-z0-9]{25}", "ID"),
        plan.err());
    assertEquals(2, plan.code());
    String json = cluster.stack("plan", "shop", edited, "--format", "json").out();
    assertFalse(json.contains("hunter2") || json.contains("aHVudGVy"), json);
    assertTrue(Json.parse(json).path("Fits").asBoolean(), json);
    String shown = cluster.stack("plan", "shop", edited, "--show-values").out();
    assertTrue(shown.contains("Env[MODE]: a -> b") && shown.contains("+ 2: root /b"), shown);
  }

  @Test
  void valuesOfDotEnvAreDeployedAndShownOnlyOnRequest(@TempDir Path project) throws IOException {
    String dotEnv = Files.writeString(project.resolve(".env"), "SMTP_PW=hunter1\r\n").toString();
    String yaml =
        "services: {web: {image: a, command: 'serve ${SMTP_PW:-x}', environment: [SMTP_PW], deploy:"
            + " *fast}}";
    String file = Files.writeString(project.resolve("compose.yaml"), FAST + yaml).toString();
    Outcome refused = cluster.run("", "stack", "deploy", "-c", file, "mail");
    assertEquals(1, refused.code());
    assertTrue(refused.err().contains("--env-file " + dotEnv), refused.err());
    assertEquals(Set.of(), cluster.runningTasks("mail"));

    for (String value : List.of("hunter1", "hunter2")) {
      Files.writeString(Path.of(dotEnv), "SMTP_PW=" + value + "\r\n");
      Outcome deploy = cluster.run("", "stack", "deploy", "-c", file, "--env-file", dotEnv, "mail");
      assertEquals(0, deploy.code(), deploy.err());
      assertEquals(
          "SMTP_PW=" + value,
          cluster
              .get("services", "mail_web")
              .at("/Spec/TaskTemplate/ContainerSpec/Env/0")
              .asText());
    }
    String history = cluster.run("", "stack", "history", "--format=json", "mail").out();
    assertFalse(history.contains("hunter"), history);

    String[] dryRun = {
      "compose", "-f", file, "-p", "other", "up", "--pull=never", "--dry-run", "--show-values=false"
    };
    Outcome hidden = cluster.run("", dryRun);
    assertTrue(hidden.out().contains("Env[SMTP_PW]: (hidden)"), hidden::toString);
    assertFalse(hidden.toString().contains("hunter"), hidden::toString);
    dryRun[dryRun.length - 1] = "--show-values";
    assertTrue(cluster.run("", dryRun).out().contains("Env[SMTP_PW]: hunter2"));

    ObjectNode request = Json.object();
    request
        .putObject("Spec")
        .putArray("Services")
        .addObject()
        .set("Spec", cluster.get("services", "mail_web").path("Spec"));
    try (ApiClient api = cluster.api()) {
      for (RequestTarget target :
          List.of(
              RequestTarget.of("preview", "stacks", "mail", "rollback"),
              RequestTarget.of("stacks", "mail", "plan"))) {
        JsonNode body = target.toString().endsWith("plan") ? request : Json.object();
        String reply = api.post(target, body).toString();
        assertTrue(reply.contains("SMTP_PW") && !reply.contains("hunter"), reply);
        assertTrue(api.post(target.with("showValues", "1"), body).toString().contains("hunter2"));
      }
    }
  }

  @Test
  void variableWithoutANameIsRefusedWithoutItsValue() {
    for (Outcome outcome :
        List.of(
            cluster.run("", "service", "create", "--env", "=hunter2", "a"),
            cluster.stack(
                "plan", "nameless", "services: {a: {image: a, environment: [=hunter2]}}"))) {
      assertTrue(outcome.toString().contains("NAME=value"), outcome::toString);
      assertFalse(outcome.toString().contains("hunter"), outcome::toString);
    }
  }

  @Test
  void planAndDeployWarnAboutStartFirstWithAWritableMount() {
    String yaml =
        "services: {db: {image: db, volumes: ['/srv:/data'],"
            + " deploy: {update_config: {order: start-first, monitor: 1ms}}}}";
    for (String command : List.of("plan", "deploy", "deploy")) {
      Outcome outcome = cluster.stack(command, "writers", yaml);
      assertTrue(
          outcome.err().contains("writes to host path /srv, so each task stops"), outcome.err());
      assertEquals(command.equals("plan") ? 2 : 0, outcome.code(), outcome.err());
    }
  }

  @Test
  void planReportsTasksThatDoNotFitAndSpecsThatTheManagerRejects() {
    Outcome large =
        cluster.stack(
            "plan",
            "large",
            "services: {a: {image: a, deploy: {resources: {reservations: {cpus: '9000'}}}}}");
    assertTrue(large.out().contains("Does not fit: large_a.1 would stay pending: "), large.out());
    assertEquals(2, large.code());
    Outcome clash =
        cluster.stack(
            "plan",
            "clash",
            "services: {a: {image: a, ports: ['81:1']}, b: {image: a, ports: ['81:2']}}");
    assertTrue(
        clash.out().contains("Error: the manager would reject service clash_b"), clash.out());
    assertEquals(1, clash.code());
  }

  @Test
  void specThatAnotherClientOrderedDifferentlyIsNotRestarted() throws IOException {
    String file =
        FAST
            + "services: {a: {image: a, ports: ['8001:2', '8002:1'], environment: [A=1, B=2],"
            + " extra_hosts: {z: 10.0.0.1, y: 10.0.0.2}, deploy: {<<: *fast, replicas: 0}}}";
    cluster.deploy("sorted", file);
    JsonNode service = cluster.get("services", "sorted_a");
    ObjectNode spec = service.path("Spec").deepCopy();
    for (String list : List.of("Ports", "Env", "Hosts")) {
      ArrayNode items = (ArrayNode) spec.findPath(list);
      items.add(items.remove(0));
    }
    spec.withObject("/TaskTemplate/ContainerSpec").remove("Privileges");
    try (ApiClient api = cluster.api()) {
      api.post(VersionedSpec.of(service).updateTarget("services"), spec);
    }
    assertEquals(0, cluster.run("", "service", "scale", "sorted_a=1").code());
    Set<String> tasks = cluster.runningTasks("sorted");

    String scaled = file.replace("replicas: 0", "replicas: 1");
    assertEquals(0, cluster.stack("plan", "sorted", scaled).code());
    cluster.deploy("sorted", scaled);
    assertEquals(tasks, cluster.runningTasks("sorted"));
    cluster.deploy("sorted", file.replace("replicas: 0", "replicas: 2"));
    assertTrue(cluster.runningTasks("sorted").containsAll(tasks));
  }

  @Test
  void orderedDeployRunsTheJobFirstAndStopsIfItFails() throws IOException {
    cluster.deploy("order", MIGRATED, "--ordered");
    assertEquals(
        List.of(
            "order_db started",
            "order_migrate started",
            "order_migrate completed",
            "order_app started"),
        cluster.events.stream().filter(e -> e.matches("order_(db|migrate|app) .*")).toList());
    Outcome plan = cluster.stack("plan", "order", MIGRATED, "--ordered");
    assertTrue(
        plan.out()
            .startsWith(
                "= service order_migrate: unchanged, the job runs again, after order_db"
                    + " (service_healthy)\n"),
        plan.out());
    assertEquals(0, plan.code());

    String broken = MIGRATED.replace("job:1", "crash").replace("app:1", "app:2");
    Outcome failed = cluster.stack("deploy", "order", broken, "--ordered", "--detach");
    assertEquals(1, failed.code());
    assertTrue(failed.err().contains("  | cannot parse app.conf"), failed.err());
    assertTrue(
        failed
            .err()
            .endsWith("Not deployed, because a dependency failed: order_app, order_proxy\n"),
        failed.err());
    assertEquals("app:1", image("order_app"));

    String again = broken.replace("crash", "crash:2");
    assertEquals(
        1, cluster.stack("deploy", "order", again, "--ordered", "--rollback-on-failure").code());
    assertEquals(
        List.of("succeeded", "failed", "failed"),
        cluster.get("stacks", "order", "revisions").findValuesAsText("Status"));
  }

  @Test
  void orderedDeployWaitsForAOneShotServiceToExit() {
    String file =
        FAST
            + """
            services:
              app:
                image: app:1
                depends_on: {init: {condition: service_completed_successfully}}
                deploy: *fast
              init: {image: 'job:1', deploy: {restart_policy: {condition: none}}}
            """;
    cluster.deploy("once", file, "--ordered");
    cluster.deploy("once", file, "--ordered");
    cluster.deploy("once", file.replace(":1", ":2"), "--ordered");
    List<String> round = List.of("once_init completed", "once_app started");
    assertEquals(
        Stream.of(round, round).flatMap(List::stream).toList(),
        cluster.events.stream().filter(round::contains).toList());
  }

  @Test
  void failedServiceRollsBackTheWholeStack() throws IOException {
    cluster.deploy("back", SHOP);
    JsonNode web = cluster.get("services", "back_web").path("Spec");
    String broken =
        SHOP.replace("root /a", "root /b")
            .replace("image: db", "image: crash")
            .replace("monitor: 1ms}\n  rollback", "monitor: 1h}\n  rollback")
            .replace("services:\n", "services:\n  added: {image: added}\n");
    Outcome outcome = cluster.stack("deploy", "back", broken, "--rollback-on-failure");
    assertEquals(1, outcome.code());
    assertTrue(outcome.err().contains("  | cannot parse app.conf"), outcome.err());
    assertFalse(outcome.err().contains("\u001b"), outcome.err());
    assertTrue(
        outcome
            .err()
            .matches("(?s).*Stack back was rolled back to revision 1\\. .*back_db.*exit 3\n"),
        outcome.err());
    assertEquals(web, cluster.get("services", "back_web").path("Spec"));
    assertEquals(0, cluster.stack("plan", "back", SHOP, "--prune").code());
  }

  @Test
  void serviceWithDataIsPrunedOnlyAfterTheDeploySucceeded() throws IOException {
    String file = FAST + "volumes: {db: }\nservices:\n  a: {image: a, deploy: *fast}\n";
    cluster.deploy("data", file + "  db: {image: db, volumes: ['db:/v'], deploy: *fast}\n");
    Set<String> tasks = cluster.runningTasks("data");
    String rejected = file + "  b: {image: b, deploy: {placement: {constraints: [invalid]}}}\n";
    Outcome failed = cluster.stack("deploy", "data", rejected, "--prune", "--rollback-on-failure");
    assertTrue(failed.err().contains("failed to create service data_b"), failed.err());
    assertEquals(tasks, cluster.runningTasks("data"), failed::toString);
    assertEquals(
        List.of("succeeded"),
        cluster.get("stacks", "data", "revisions").findValuesAsText("Status"));

    String renamed = file + "  pg: {image: db, volumes: ['db:/v'], deploy: *fast}\n";
    Outcome takeover = cluster.stack("deploy", "data", renamed, "--prune", "--rollback-on-failure");
    assertTrue(takeover.out().startsWith("Removing service data_db\n"), takeover.out());
    Outcome pruned = cluster.stack("deploy", "data", file, "--prune", "--rollback-on-failure");
    assertTrue(pruned.out().endsWith("Removing service data_pg\n"), pruned.out());
  }

  @Test
  void timeoutNamesTheTaskThatIsNotRunning() {
    String file = "services: {a: {image: a, deploy: {placement: {constraints: [node.id==x]}}}}";
    Outcome outcome =
        cluster.stack("deploy", "late", file, "--timeout=4s", "--rollback-on-failure");
    assertEquals(1, outcome.code());
    assertTrue(
        outcome.err().startsWith("timed out after 4s waiting for service late_a: task late_a.1: "),
        outcome.err());
    assertTrue(outcome.err().contains("Stack late is new, so there is no revision"), outcome.err());
  }

  @Test
  void crashingNewServiceTriggersARollbackWithoutATimeout() {
    String file = FAST + "services:\n  a: {image: a, deploy: *fast}\n";
    cluster.deploy("loop", file);
    Outcome outcome =
        cluster.stack(
            "deploy",
            "loop",
            file + "  b: {image: crash, deploy: {<<: *fast, update_config: {monitor: 1h}}}\n",
            "--rollback-on-failure",
            "--timeout=0");
    assertTrue(
        outcome.err().contains("The deploy failed: tasks of service loop_b are failing repeatedly"),
        outcome.err());
    assertEquals(0, cluster.stack("plan", "loop", file, "--prune").code());
  }

  @Test
  void waitFlagsConflictWithDetach() {
    for (String flag : List.of("--timeout=1m", "--rollback-on-failure")) {
      Outcome outcome = cluster.stack("deploy", "none", SHOP, "--detach", flag);
      assertTrue(outcome.err().contains("conflicts with --detach"), outcome.err());
      assertEquals("", outcome.out());
    }
    assertEquals(125, cluster.stack("plan", "none", SHOP, "--timeout=soon").code());
  }

  private static String image(String service) throws IOException {
    return cluster.get("services", service).at("/Spec/TaskTemplate/ContainerSpec/Image").asText();
  }

  @Test
  void rejectedDeployChangesNothing() throws IOException {
    String file =
        FAST
            + "services:\n"
            + "  a: {image: 'a:1', deploy: *fast}\n"
            + "  b: {image: b, deploy: {<<: *fast}}\n";
    cluster.deploy("atomic", file);
    JsonNode before = cluster.get("services", "atomic_a");

    Outcome outcome =
        cluster.stack(
            "deploy",
            "atomic",
            file.replace("a:1", "a:2").replace("{<<: *fast}", "{<<: *fast, mode: global}"));

    assertEquals(1, outcome.code());
    assertTrue(
        outcome.err().matches("(?s).*service atomic_b.*mode.*nothing was changed\n"),
        outcome.err());
    assertEquals(before, cluster.get("services", "atomic_a"));
  }

  @Test
  void portMovesToANewService() throws IOException {
    String file = FAST + "services:\n  old: {image: a, deploy: {<<: *fast, replicas: 0}%s}\n";
    cluster.deploy("port", file.formatted(", ports: ['8080:80']"));
    cluster.deploy(
        "port", file.formatted("") + "  new: {image: a, scale: 0, ports: ['8080:80']}\n");
    assertEquals(
        8080, cluster.get("services", "port_new").at("/Endpoint/Ports/0/PublishedPort").asInt());
  }

  @Test
  void statusAttachesToADetachedDeployAndReportsItsOutcome() {
    String file =
        "services: {a: {image: %s, deploy: {restart_policy: {condition: none}, update_config:"
            + " {monitor: %s}}}}";
    assertEquals(
        0, cluster.run(file.formatted("a", "1ms"), "stack", "deploy", "-dc", "-", "good").code());
    assertEquals(
        0, cluster.run(file.formatted("crash", "1h"), "stack", "deploy", "-dc", "-", "bad").code());

    Outcome good = cluster.run("", "stack", "status", "good");
    Outcome bad = cluster.run("", "stack", "status", "bad");

    assertTrue(good.out().endsWith("converged\nDeploy of stack good: succeeded\n"), good::toString);
    assertEquals(0, good.code());
    assertTrue(bad.err().contains("exit 3"), bad::toString);
    assertEquals(1, bad.code());
    assertEquals(1, cluster.run("", "stack", "status", "absent").code());
  }

  @Test
  void earlierRollbackOfAServiceDoesNotFailADeployThatChangesNothing() {
    String file =
        FAST
            + "services: {a: {image: %s, deploy: {<<: *fast, update_config: {monitor: 1s,"
            + " failure_action: rollback}}}}";
    cluster.deploy("again", file.formatted("a"));
    assertEquals(1, cluster.stack("deploy", "again", file.formatted("crash")).code());
    cluster.deploy("again", file.formatted("a"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"db", "app"})
  void deployThatTheClientRunsStopsAtAnotherClientsChange(String changed) throws IOException {
    String stack = "race" + changed;
    String file =
        FAST
            + "services: {db: {image: 'db:1', deploy: *fast}, app: {image: 'app:1', depends_on:"
            + " [db], deploy: *fast}}";
    cluster.deploy(stack, file);
    AtomicBoolean waited = new AtomicBoolean();
    cluster.beforeCall =
        method -> {
          if (method.endsWith("/Deploy")) {
            throw Status.UNIMPLEMENTED.asRuntimeException();
          }
          if (method.endsWith("/GetServiceProgress") && !waited.getAndSet(true)) {
            cluster.run(
                "",
                "service",
                "update",
                "-d",
                "--no-resolve-image",
                "--image=hotfix",
                stack + "_" + changed);
          }
        };
    try {
      Outcome deploy = cluster.stack("deploy", stack, file.replace(":1", ":2"), "--ordered");
      assertEquals(1, deploy.code(), deploy.err());
      assertTrue(deploy.err().contains("another client changed"), deploy.err());
      assertEquals(
          changed.equals("app") ? "hotfix" : "app:1",
          cluster
              .get("services", stack + "_app")
              .at("/Spec/TaskTemplate/ContainerSpec/Image")
              .asText()
              .replace(":latest", ""));
      cluster.deploy(stack, file.replace(":1", ":3"), "--ordered");
    } finally {
      cluster.beforeCall = _ -> {};
    }
  }
}
