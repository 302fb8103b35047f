package dev.swarm.cli.e2e.adopt;

import static dev.swarm.cli.e2e.adopt.DockerHosts.createService;
import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.RealImages;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;

/**
 * An autolocked Docker swarm of two managers and a worker, on two Engine versions. It runs the
 * example stack, a service of every mode, and a container that pings across an overlay network.
 */
final class ExampleDockerSwarm {
  static final String API_TOKEN = "api-token-4f9c1e7a52d8";
  static final String DB_PASSWORD = "db-password-b03e6a91c7f4";
  static final String SETTINGS = "level=debug";
  static final String SHOP_PAGE = "the shop";

  /** The name of the container that was attached to the overlay with {@code docker run}. */
  static final String PINGER = "pinger";

  private static final Path EXAMPLES = Path.of("").toAbsolutePath().resolveSibling("docs/examples");
  private static final String IDLE = "exec sleep 100000";

  /** Serves its version, its secret and its config. */
  private static final String API =
      "echo $VERSION $(cat /run/secrets/token) $(cat /settings) >/www/index.html;"
          + " exec httpd -f -p 80 -h /www";

  /** Has fields that Docker stores as zero values, which a redeploy must not see as changes. */
  private static final String EXTRAS =
      """
      version: "3.8"
      services:
        cron:
          image: busybox
          command: [sleep, "100000"]
          stop_signal: SIGKILL
          healthcheck: {test: [CMD, "true"], interval: 3s}
          volumes: [{type: tmpfs, target: /scratch}]
          networks: [backend]
      networks: {backend: }
      """;

  final Host newerManager;
  final Host olderManager;
  final Host worker;
  final List<Host> nodes;
  final Path stackFile;

  ExampleDockerSwarm(TestEnvironment lab) {
    newerManager = DockerHosts.add(lab, "node1", EngineKind.NEWER);
    olderManager = DockerHosts.add(lab, "node2", EngineKind.STOCK);
    worker = DockerHosts.add(lab, "node3", EngineKind.STOCK);
    nodes = List.of(newerManager, olderManager, worker);
    stackFile = newerManager.disk().resolve("web-stack.yml");
  }

  void start() throws IOException {
    nodes.parallelStream().forEach(node -> node.engine().start());
    docker("swarm", "init", "--autolock", "--advertise-addr", newerManager.address());
    docker("swarm", "update", "--snapshot-interval=25");
    join(olderManager, "manager");
    join(worker, "worker");
    nodes.forEach(node -> docker("node", "update", "--label-add=rack=" + node, node.name()));
    createServices();
    deployStack();
    SwarmInspector.ofDockerManager(newerManager)
        .awaitServices(
            "api 2/2",
            "agent 3/3",
            "cache 1/1",
            "migrate 0/2 (2/2 completed)",
            "sweep 0/0 (3/3 completed)",
            "shop_cron 1/1",
            "shop_db 1/1",
            "shop_proxy 1/1",
            "shop_web 3/3");
    startPinger();
  }

  private void join(Host node, String role) {
    String token = docker("swarm", "join-token", "-q", role);
    node.docker("swarm", "join", "--token", token, DockerHosts.endpoint(newerManager)).ok();
  }

  private void createServices() throws IOException {
    docker("network", "create", "--driver=overlay", "--attachable", "shared");
    docker("secret", "create", "token", file(API_TOKEN));
    docker("config", "create", "settings", file(SETTINGS));
    createService(
        newerManager,
        "api",
        "--replicas=2 --network=shared --secret=token --config=settings -e VERSION=1 -p 8080:80",
        API);
    // A new Docker node that joins this network and ingress concurrently can stall for 30 s.
    createService(
        newerManager,
        "agent",
        "--mode=global --constraint=node.hostname!=late --network=shared"
            + " --publish=mode=host,target=80,published=9100",
        IDLE);
    createService(
        newerManager,
        "cache",
        "--endpoint-mode=dnsrr --network=shared --constraint=node.labels.rack==" + newerManager,
        IDLE);
    createService(newerManager, "migrate", "--mode=replicated-job --replicas=2", "true");
    createService(newerManager, "sweep", "--mode=global-job", "true");
  }

  private void deployStack() throws IOException {
    RealImages.traefik("traefik:v3.7", List.of(newerManager, olderManager));
    RealImages.nginx("nginx:stable", SHOP_PAGE, nodes);
    RealImages.postgres("postgres:15", List.of(worker));
    // Docker has no read-only socket, and only its managers serve the swarm API.
    Files.writeString(
        stackFile,
        Files.readString(EXAMPLES.resolve("web-stack.yml"))
            .replaceFirst(
                "labels:(\\s+#.*)*\\s+dev.swarm.socket: read-only",
                "placement: {constraints: [node.role == manager]}"));
    Files.copy(EXAMPLES.resolve("web-site.conf"), stackFile.resolveSibling("web-site.conf"));
    docker("secret", "create", "db_password", file(DB_PASSWORD));
    docker("node", "update", "--label-add=db=true", worker.name());
    Files.writeString(stackFile.resolveSibling("extras.yml"), EXTRAS);
    docker(deployCommand(stackFile));
  }

  /** Returns the arguments that deploy the stack from {@link #stackFile} or a sibling of it. */
  static String[] deployCommand(Path file) {
    String extras = file.resolveSibling("extras.yml").toString();
    return new String[] {
      "stack", "deploy", "--resolve-image=never", "-c", file.toString(), "-c", extras, "shop"
    };
  }

  private void startPinger() {
    String ping = "until busybox ping -c 1 cache; do sleep 1; done >/dev/null 2>&1;";
    worker
        .docker(
            "run",
            "--detach",
            "--name=" + PINGER,
            "--network=shared",
            "busybox",
            "sh",
            "-c",
            ping + " exec busybox ping -i 0.2 cache")
        .ok();
    Poller.await("the first reply", LIMIT, () -> !pingReplies().isEmpty());
  }

  /** Checks that replies still arrive, and that every ping so far was answered. */
  void assertNoPingWasLost() {
    int before = pingReplies().size();
    Poller.await("another reply", LIMIT, () -> pingReplies().size() > before);
    List<Integer> replies = pingReplies();
    assertEquals(
        List.of(),
        IntStream.range(0, replies.getLast()).filter(n -> !replies.contains(n)).boxed().toList(),
        "unanswered pings");
  }

  private List<Integer> pingReplies() {
    // Bypasses the scenario log, which would otherwise repeat every reply.
    return worker
        .run("docker", "--host=" + worker.engine().url(), "logs", PINGER)
        .ok()
        .lines()
        .filter(line -> line.contains(" seq="))
        .map(line -> Integer.valueOf(line.replaceFirst(".* seq=(\\d+).*", "$1")))
        .toList();
  }

  private String file(String content) throws IOException {
    return Files.writeString(newerManager.disk().resolve("input"), content).toString();
  }

  private String docker(String... arguments) {
    return newerManager.docker(arguments).line();
  }
}
