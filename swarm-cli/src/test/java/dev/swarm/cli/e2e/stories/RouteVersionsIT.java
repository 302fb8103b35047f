package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NeedsRealPrograms;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.SwarmSetup;
import dev.swarm.cli.e2e.lab.TestCa;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.core.model.spec.CanaryPolicy;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Runs deploys, failed deploys, canaries, rollbacks and removals that change ports, access rules
 * and the ways into a site, under requests with and without credentials. {@code
 * -Dswarm.routes.seed} selects another sequence.
 */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class RouteVersionsIT {
  private static final String SITE = "shop.example.com";
  private static final String USERS =
      "ann:$2a$04$5aAgsBpmAlAhr3SMKzetfeLfZKKWwkJhILyR1LqPx6Wh4FPD0pWu6";

  private enum Step {
    DEPLOY,
    FAILED_DEPLOY,
    AUTOMATIC_ROLLBACK,
    ROLLBACK,
    PROMOTED_CANARY,
    ABORTED_CANARY,
    NEW_LABELS,
    OPEN_WAY,
    REMOVAL
  }

  /** Another way to the page /admin, which each version may have. */
  private enum Way {
    NONE,
    SECOND_DOMAIN,
    PREFIX,
    PORT
  }

  /** {@code password} is the protected path: "/", "/admin" or none. */
  private record Rules(String password, boolean onlyOffice) {
    boolean admit(Visitor visitor) {
      return (visitor.loggedIn() || password.isEmpty() || !visitor.path().startsWith(password))
          && (visitor.inOffice() || !onlyOffice);
    }

    /** Returns the rules after a rollback that keeps the {@code current} ones. */
    Rules and(Rules current) {
      boolean covers = password.equals("/") || current.password.isEmpty();
      return new Rules(covers ? password : current.password, onlyOffice || current.onlyOffice);
    }
  }

  /** {@code way} has the site's rules, or is a port on loopback. */
  private record Version(int number, int port, Rules rules, Way way) {
    Version with(Rules other) {
      return new Version(number, port, other, way);
    }
  }

  /** {@code path} is the page that the visitor wants; {@code way} decides its URL. */
  private record Visitor(String path, boolean loggedIn, boolean inOffice, Way way) {
    Visitor(String path, boolean loggedIn, boolean inOffice) {
      this(path, loggedIn, inOffice, Way.NONE);
    }
  }

  /** These may get any error, but no page that the rules deny. */
  private static final List<Visitor> DETOURS =
      Stream.of(Way.SECOND_DOMAIN, Way.PREFIX, Way.PORT)
          .map(way -> new Visitor("/admin", false, true, way))
          .toList();

  private static final List<Visitor> VISITORS =
      List.of(
          new Visitor("/", true, true),
          new Visitor("/admin", true, true),
          new Visitor("/", false, true),
          new Visitor("/admin", false, true),
          new Visitor("/", true, false));

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("route-versions");
  private final Host first = lab.host("node1");
  private final Host second = lab.host("node2");
  private final TestCa ca = TestCa.start(lab, first);
  private final Random random = new Random(Long.getLong("swarm.routes.seed", 1));

  /** The versions that may answer. While its labels change, a version is listed twice. */
  private final Set<Version> deployed = ConcurrentHashMap.newKeySet();

  private final Queue<String> violations = new ConcurrentLinkedQueue<>();
  private final AtomicInteger requests = new AtomicInteger();
  private volatile boolean visiting = true;
  private int versions = 1;
  private Version serving = new Version(1, 8000, new Rules("/", false), Way.NONE);

  RouteVersionsIT() throws IOException {}

  @Test
  void noRequestReachesAVersionThatWouldRefuseItAndNoneFails() throws IOException {
    SwarmSetup.start(first, second);
    RealImages.caddy(List.of(first, second));
    ca.enableProxy(first).ok();
    first
        .swarm(
            "secret",
            "create",
            "users",
            Files.writeString(first.disk().resolve("users"), USERS).toString())
        .ok();
    deploy(serving, true, "").ok();
    List<Step> steps = new ArrayList<>(List.of(Step.values()));
    Collections.shuffle(steps, random);
    List<Thread> visitors =
        Stream.concat(VISITORS.stream(), DETOURS.stream())
            .map(visitor -> Thread.startVirtualThread(() -> visitUntilTheEnd(visitor)))
            .toList();
    try {
      for (Step step : steps) {
        run(step);
        awaitOnly(serving);
        assertEquals(List.of(), violations.stream().limit(10).toList(), step::toString);
      }
    } finally {
      visiting = false;
      Poller.await(
          "the visitors end",
          SwarmDriver.LIMIT,
          () -> visitors.stream().noneMatch(Thread::isAlive));
    }
    lab.journal().step(requests + " requests");
    assertEquals(List.of(), List.copyOf(violations));
  }

  private void run(Step step) throws IOException {
    Version next =
        step == Step.NEW_LABELS
            ? serving.with(otherRules())
            : new Version(
                ++versions,
                random.nextInt(3) == 0 ? serving.port() : 17_000 - serving.port(),
                otherRules(),
                Way.values()[random.nextInt(Way.values().length)]);
    String order = "order: " + (random.nextBoolean() ? "start-first" : "stop-first");
    lab.journal().step(step + " from " + serving + " to " + next + ", " + order);
    switch (step) {
      case DEPLOY, NEW_LABELS -> {
        deploy(next, true, order).ok();
        serving = next;
      }
      case FAILED_DEPLOY -> {
        assertNotEquals(0, deploy(next, false, order).code());
        assertTrue(visit(VISITORS.getFirst()).contains("v" + serving.number() + " 200"));
        rollBack(next);
      }
      case AUTOMATIC_ROLLBACK -> {
        // The failed version keeps the ways of the serving one, so its rules cover them.
        Version failing = new Version(next.number(), next.port(), next.rules(), serving.way());
        assertNotEquals(0, deploy(failing, false, order + ", failure_action: rollback").code());
        serving = serving.with(serving.rules().and(failing.rules()));
        deployed.add(serving);
      }
      case OPEN_WAY -> tryOpenWays(next);
      case REMOVAL -> removeProtectedService();
      case ROLLBACK -> {
        deploy(next, true, order).ok();
        rollBack(next);
      }
      case PROMOTED_CANARY, ABORTED_CANARY -> {
        deploy(next, true, order, CanaryPolicy.COUNT_LABEL + ": '1'").ok();
        for (Version version : List.of(next, serving)) {
          Poller.await(
              version + " answers",
              SwarmDriver.LIMIT,
              () -> visit(VISITORS.getFirst()).contains("v" + version.number() + " 200"));
        }
        List<String> answers =
            Stream.generate(() -> visit(VISITORS.getFirst()))
                .limit(10)
                .flatMap(List::stream)
                .toList();
        int share = Collections.frequency(answers, "v" + next.number() + " 200");
        assertTrue(
            share > 10 && share < 60, "one of three tasks got " + share + " of 100 requests");
        if (step == Step.PROMOTED_CANARY) {
          first.swarm("service", "promote", "shop_web").ok();
          serving = next;
        } else {
          rollBack(next);
        }
      }
    }
  }

  private void rollBack(Version from) {
    if (!from.rules().and(serving.rules()).equals(serving.rules())) {
      first.swarm("service", "rollback", "shop_web").assertRejected("would widen access");
    }
    first.swarm("service", "rollback", "--widen-access", "shop_web").ok();
  }

  private void tryOpenWays(Version next) throws IOException {
    for (Way way : List.of(Way.SECOND_DOMAIN, Way.PREFIX, Way.PORT)) {
      Version open = new Version(next.number(), next.port(), new Rules("/admin", false), way);
      submit(stackFile(open, false, true, "", List.of())).assertRejected("dev.swarm.domain.open=");
    }
  }

  private void removeProtectedService() {
    first
        .swarm(
            "service",
            "create",
            "--name=shop_private",
            "--no-resolve-image",
            "--network=shop_default",
            "--label=com.docker.stack.namespace=shop",
            "--secret=users",
            "--domain=" + SITE + "/private:8000",
            "--label=dev.swarm.domain.basic-auth=users",
            "--label=dev.swarm.domain.allow=192.0.2.1",
            "caddy:2.11.2",
            "caddy",
            "respond",
            "--listen=:8000",
            "private")
        .ok();
    Visitor visitor = new Visitor("/private", true, true);
    Poller.await(
        "the path is protected",
        SwarmDriver.LIMIT,
        () -> Set.copyOf(visit(visitor)).equals(Set.of(" 403")));
    first.swarm("service", "rm", "shop_private").ok();
    Poller.await(
        "the path is closed",
        SwarmDriver.LIMIT,
        () -> {
          List<String> answers = visit(visitor);
          answers.stream()
              .filter(answer -> answer.endsWith(" 200"))
              .forEach(answer -> violations.add("the removed route's path got " + answer));
          return Set.copyOf(answers).equals(Set.of(" 404"));
        });
    assertTrue(first.swarm("proxy", "ls").ok().contains("open=" + SITE + "/private shop_web"));
  }

  private Rules otherRules() {
    while (true) {
      Rules rules =
          new Rules(List.of("", "/", "/admin").get(random.nextInt(3)), random.nextBoolean());
      if (!rules.equals(serving.rules())) {
        return rules;
      }
    }
  }

  private CommandResult deploy(Version version, boolean works, String update, String... more)
      throws IOException {
    deployed.add(version);
    return submit(stackFile(version, true, works, update, List.of(more)));
  }

  /** Unless {@code guarded}, the version's way lacks the password. */
  private List<String> routeLabels(Version version, boolean guarded) {
    List<String> roots = new ArrayList<>(List.of(SITE));
    List<String> labels = new ArrayList<>();
    if (version.way() == Way.SECOND_DOMAIN) {
      roots.add("www." + SITE);
    } else if (version.way() == Way.PREFIX) {
      roots.add(SITE + "/x");
      labels.add("dev.swarm.domain.strip-prefix@%s/x: 'true'".formatted(SITE));
    }
    List<String> routes = new ArrayList<>(roots);
    Rules rules = version.rules();
    if (rules.password().equals("/admin")) {
      for (String root : guarded ? roots : List.of(SITE)) {
        routes.add(root + "/admin");
        labels.add("dev.swarm.domain.basic-auth@%s/admin: users".formatted(root));
      }
    } else if (rules.password().equals("/")) {
      labels.add("dev.swarm.domain.basic-auth: users");
    }
    if (rules.onlyOffice()) {
      labels.add("dev.swarm.domain.allow: " + ca.host().address());
    }
    labels.add(
        routes.stream()
            .map(route -> route + ":" + version.port())
            .collect(Collectors.joining(",", "dev.swarm.domain: '", "'")));
    return labels;
  }

  /** Each version also listens on the other port, which no request may reach. */
  private String stackFile(
      Version version, boolean guarded, boolean works, String update, List<String> more) {
    List<String> labels = new ArrayList<>(more);
    labels.addAll(routeLabels(version, guarded));
    String ports =
        version.way() == Way.PORT
            ? "'%s8080:%d'".formatted(guarded ? "127.0.0.1:" : "", version.port())
            : "";
    String command =
        "caddy respond --listen=:%d wrong-port & exec caddy respond --listen=:%d v%d"
            .formatted(17_000 - version.port(), version.port(), version.number());
    return """
    services:
      web:
        image: caddy:2.11.2
        command: [sh, -c, "%s"]
        secrets: [users]
        ports: [%s]
        healthcheck: {test: "wget -qO /dev/null 127.0.0.1:%d", interval: 1s, retries: 30}
        deploy:
          replicas: 2
          labels: {%s}
          update_config: {monitor: 2s, %s}
    secrets: {users: {external: true}}
    """
        .formatted(
            works ? command : "sleep 1; exit 1",
            ports,
            version.port(),
            String.join(", ", labels),
            update);
  }

  private CommandResult submit(String file) throws IOException {
    return first.swarm(
        "stack",
        "deploy",
        "--detach=false",
        "--resolve-image=never",
        "-c",
        Files.writeString(first.disk().resolve("stack.yml"), file).toString(),
        "shop");
  }

  private void awaitOnly(Version version) {
    first.swarm("service", "update", "--no-resolve-image", "shop_web").ok();
    deployed.removeIf(other -> other.number() == version.number() && !other.equals(version));
    for (Visitor visitor : VISITORS) {
      Poller.await(
          visitor + " gets what " + version + " allows",
          SwarmDriver.LIMIT,
          () ->
              visit(visitor).stream()
                  .allMatch(answer ->
                      version.rules().admit(visitor)
                          ? answer.equals("v" + version.number() + " 200")
                          : answer.matches(" 40[13]")));
    }
    deployed.retainAll(Set.of(version));
  }

  private void visitUntilTheEnd(Visitor visitor) {
    while (visiting) {
      Set<Version> possible = new HashSet<>(deployed);
      List<String> answers = visit(visitor);
      possible.addAll(deployed);
      requests.addAndGet(answers.size());
      answers.stream()
          .filter(answer -> !isCorrect(visitor, answer, possible))
          .forEach(answer ->
              violations.add(
                  "%s: %s got '%s' from %s".formatted(Instant.now(), visitor, answer, possible)));
    }
  }

  private static boolean isCorrect(Visitor visitor, String answer, Set<Version> possible) {
    if (visitor.way() != Way.NONE) {
      // Without its route, /x/admin is a page of its own.
      return !answer.endsWith(" 200")
          || possible.stream()
              .filter(version -> answer.equals("v" + version.number() + " 200"))
              .anyMatch(version ->
                  version.rules().admit(visitor)
                      || (visitor.way() == Way.PREFIX
                          && version.way() != Way.PREFIX
                          && version.rules().admit(new Visitor("/", false, true))));
    }
    if (answer.matches(" 40[13]")) {
      // The proxy drops an ended version's rules on each node a few seconds later.
      return !visitor.loggedIn() || !visitor.inOffice();
    }
    return possible.stream()
        .anyMatch(version ->
            answer.equals("v" + version.number() + " 200") && version.rules().admit(visitor));
  }

  private static String url(Visitor visitor) {
    return switch (visitor.way()) {
      case NONE -> "https://" + SITE + visitor.path();
      case SECOND_DOMAIN -> "https://www." + SITE + visitor.path();
      case PREFIX -> "https://" + SITE + "/x" + visitor.path();
      case PORT -> "http://" + SITE + ":8080" + visitor.path();
    };
  }

  /** Returns the body and the status of each of several requests on one connection. */
  private List<String> visit(Visitor visitor) {
    List<String> command =
        new ArrayList<>(
            List.of(
                "curl",
                "-s",
                "-m30",
                "--noproxy",
                "*",
                "--rate",
                "10/s",
                "--cacert",
                ca.root().toString(),
                "--connect-to",
                "::" + first.address() + ":",
                "-w",
                " %{http_code}%{errormsg}\\n",
                url(visitor) + "?[1-10]"));
    if (visitor.loggedIn()) {
      command.add("-uann:secret");
    }
    if (visitor.path().equals("/admin")) {
      // With HTTP/2, curl 7.88 fails if a refusal arrives before it has sent the body.
      command.addAll(List.of("-dx=1", "--http1.1"));
    }
    return (visitor.inOffice() ? ca.host() : second)
        .run(command.toArray(String[]::new))
        .out()
        .lines()
        .toList();
  }
}
