package dev.swarm.cli.sim;

import dev.swarm.core.store.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Restarts hosts with other builds and passwords of an application, and lets operators change its
 * services. Each build declares the service {@code app}, and perhaps the job {@code migrate}, and
 * the workload {@code report}, which has a schedule in every second build.
 */
final class ApplicationGenerator {
  static final Set<String> SERVICES = Set.of("app", "migrate", "tenant", "report");

  private static final int BUILDS = 4;

  private final Choices choose;
  private final SimRandom random;
  private final List<Build> builds = new ArrayList<>();
  private final boolean containers;
  private final boolean operators;
  private final boolean failures;
  private final String customerFlags;

  /** The kinds of data that {@code app} reads. */
  private final List<String> files;

  /** The index of each host's build. */
  private final int[] installed;

  private int password = 1;
  private int payloads;

  /**
   * @param version zero if the build reports none
   * @param declarations the flags and operands of its {@code client declare} lines
   */
  private record Build(int version, List<String> declarations) {}

  ApplicationGenerator(Choices choose) {
    this.choose = choose;
    random = choose.random();
    containers = random.oneIn(3);
    operators = random.percent(60);
    failures = random.percent(40);
    files =
        random.of(
            List.of(List.of(), List.of("secret"), List.of("config"), List.of("secret", "config")));
    customerFlags = choose.maybe(40, "--container") + choose.maybe(40, "--changes");
    installed = new int[choose.setup().workers()];
    int unversioned =
        choose.setup().applicationVersion() > 0 ? 0 : random.of(List.of(1, BUILDS, BUILDS));
    String changes = choose.maybe(50, "--changes");
    String apply = choose.maybe(30, "--apply");
    String flags =
        changes
            + (containers ? " --container" : "")
            + choose.maybe(
                70,
                choose.of(
                    containers ? "--roll-back" : "--sharded",
                    "--roll-back",
                    "--start-first",
                    "--canary"));
    if (!containers && !flags.contains("--canary") && choose.setup().seed() % 3 != 0) {
      flags += " --failover=" + (choose.setup().seed() % 2 == 0 ? "7s" : "12s");
    }
    String job = choose.maybe(40, "--job" + choose.maybe(30, "--container"));
    int payload = 1;
    for (int build = 1; build <= BUILDS; build++) {
      int version = build <= unversioned ? 0 : build;
      payload = random.percent(70) ? build : payload;
      List<String> declarations = new ArrayList<>();
      declarations.add(
          "%s app %d%s"
              .formatted(
                  version == 0 ? flags + apply : flags,
                  version,
                  choose.maybe(version == 0 ? 100 : 90, payload + " " + choose.of(3, 3, 4))));
      if (!job.isEmpty()) {
        declarations.add("%s migrate %d %d 1".formatted(job, version, payload));
      }
      if (choose.setup().seed() % 4 == 1) {
        declarations.add(
            " --detach --changes --failover=12s%s report %d 1 1"
                .formatted(build % 2 == 0 ? " --scheduled" : "", version));
      }
      builds.add(new Build(version, declarations));
    }
  }

  String next(Snapshot state) {
    if (state.serviceNamed("app").isEmpty()) {
      return deployToAll();
    }
    int host = random.below(installed.length);
    return switch (random.below(12)) {
      case 0, 1 -> deployToAll();
      case 2 -> random.oneIn(2) ? restart(host, random.below(BUILDS)) : olderCopy(host);
      case 3 -> {
        password++;
        yield random.oneIn(2) ? deployToAll(installed[host]) : restart(host, installed[host]);
      }
      case 4 -> {
        password += random.below(2);
        yield declareAlone(host);
      }
      case 5 -> forCustomer(host);
      case 6, 7 -> failures ? failedDeploy() : restart(host, installed[host]);
      case 8 -> operators ? interruptedDeploy() : restart(host, random.below(BUILDS));
      default -> operators ? command() + "\n" + afterCommand(host) : declareAlone(host);
    };
  }

  String deployToAll() {
    return deployToAll(random.below(BUILDS));
  }

  private String deployToAll(int build) {
    return IntStream.range(0, installed.length)
        .mapToObj(host -> restart(host, build))
        .collect(Collectors.joining("\nsleep " + choose.seconds(0, 6000) + "\n"));
  }

  private String restart(int host, int build) {
    installed[host] = build;
    return "fault %s --version=%d --for=%s host-%d\n%s"
        .formatted(
            choose.of("shut-down", "crash", "power-off"),
            builds.get(build).version(),
            choose.seconds(500, random.oneIn(5) ? 30_000 : 3000),
            host,
            declare(host, " --on=host-" + host, " &"));
  }

  private String declare(int host, String flags, String end) {
    return builds.get(installed[host]).declarations().stream()
        .map(one ->
            "client declare" + flags + (one.contains(" app ") ? values(host) : "") + one + end)
        .collect(Collectors.joining("\n"));
  }

  /** Each build has its own value, so that a task shows whose it holds. */
  private String values(int host) {
    return files.stream()
        .map(kind ->
            " --%s=%d.%d"
                .formatted(kind, kind.equals("config") ? installed[host] + 1 : 0, password))
        .collect(Collectors.joining());
  }

  /** Declares without a restart, as a role listener does. */
  private String declareAlone(int host) {
    return "idle\n" + declare(host, "", "") + "\nidle";
  }

  /** Deploys a later build, and returns one host to the first. */
  private String olderCopy(int host) {
    return String.join(
        "\n",
        deployToAll(1 + random.below(BUILDS - 1)),
        declareAlone(host),
        restart(host, 0),
        "sleep 30s", // a crash writes nothing, and so looks idle
        "idle",
        declare(host, "", "\nidle"));
  }

  private String forCustomer(int host) {
    return "client declare --customer%s%s tenant %d 1.%d %d"
        .formatted(
            customerFlags,
            files.isEmpty() ? "" : " --secret=" + password,
            builds.get(installed[host]).version(),
            random.below(2),
            1 + random.below(2));
  }

  /** Deploys while new tasks fail, and tries again afterwards. */
  private String failedDeploy() {
    password += random.below(2);
    return "fault fail-tasks --for=30s app migrate\n%s\nsleep 40s\n%s"
        .formatted(deployToAll(), declareAlone(0));
  }

  private String interruptedDeploy() {
    return "%s\nsleep %s\nswarm service %s app &\n%s"
        .formatted(
            deployToAll(),
            choose.seconds(2000, 9000),
            choose.of("pause", "rollback"),
            afterCommand(0));
  }

  private String command() {
    String update = containers ? "--image=app:1.1" + payloads++ : "--force";
    return choose.maybe(60, "idle\n" + declare(0, "", "") + "\n")
        + (!files.isEmpty() && random.oneIn(8)
            ? "swarm %1$s rotate app-%1$s by-operator".formatted(random.of(files))
            : "swarm service %s app"
                .formatted(
                    choose.of(
                        "update --replicas=" + choose.of(1, 2, 5),
                        "update --replicas=" + choose.of(0, 2, 5),
                        "update " + update,
                        "update "
                            + update
                            + " &\nsleep "
                            + choose.seconds(100, 3000)
                            + "\nswarm service pause",
                        "rollback",
                        "rollback",
                        choose.of("resume", "promote", "rm")))
                .replace(" &\n", " app &\n"));
  }

  private String afterCommand(int host) {
    password += random.oneIn(4) ? 1 : 0;
    return random.oneIn(3) ? restart(host, installed[host]) + "\nidle" : declareAlone(host);
  }
}
