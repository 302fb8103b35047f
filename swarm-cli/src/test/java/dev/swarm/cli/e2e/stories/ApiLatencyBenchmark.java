package dev.swarm.cli.e2e.stories;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.LatencyRecorder;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.ScenarioLog;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Benchmarks API latency for a single client, alternating between the Swarm daemon and the newest
 * Docker Engine on the same kind of disk. {@code -Dswarm.answers.rounds} sets the number of
 * restarts. Each kind of call is measured cold, in its first 120 calls after a restart, and warm:
 * {@code -Dswarm.answers.calls} times after {@code -Dswarm.answers.warmup} further calls.
 */
@NeedsHosts
final class ApiLatencyBenchmark {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final int ROUNDS = Integer.getInteger("swarm.answers.rounds", 3);
  private static final int CALLS = Integer.getInteger("swarm.answers.calls", 500);
  private static final int WARMUP_CALLS = Integer.getInteger("swarm.answers.warmup", 2000);
  private static final int COLD_CALLS = 120;

  /** The iterations timed right after a start. Each makes three calls. */
  private static final int FIRST_TURNS = 20;

  private static final int SERVICES = 20;

  /** Target maximums, as multiples of Docker Engine's median latency. */
  private static final double COLD_WRITE = 1.5;

  private static final double WARM_WRITE = 1;
  private static final double READ = 1.2;
  private static final double PROXIED = 1.5;
  private static final double MEMBERSHIP = 1;

  private interface MeasuredServer {
    String url(Host host);

    /** Restarts the server outside any swarm. */
    void restart(Host host);
  }

  private static final MeasuredServer NATIVE =
      new MeasuredServer() {
        @Override
        public String url(Host host) {
          return host.daemon().url();
        }

        @Override
        public void restart(Host host) {
          host.daemon().kill();
          ExternalCommands.run(List.of("rm", "-rf", host.daemon().data().toString())).ok();
          host.daemon().start();
        }
      };

  private static final MeasuredServer DOCKER_ENGINE =
      new MeasuredServer() {
        @Override
        public String url(Host host) {
          return host.engine().url();
        }

        @Override
        public void restart(Host host) {
          host.engine().stop();
          host.engine().start();
        }
      };

  /** The latencies of each kind of call in one phase of the benchmark. */
  private static final class CallLatencies {
    private final LatencyRecorder update = new LatencyRecorder();
    private final LatencyRecorder create = new LatencyRecorder();
    private final LatencyRecorder list = new LatencyRecorder();
    private final LatencyRecorder proxied = new LatencyRecorder();
    private final LatencyRecorder images = new LatencyRecorder();
  }

  /** One side of the comparison: two manager hosts and the latencies measured on them. */
  private static final class MeasuredSwarm {
    private final MeasuredServer measuredServer;
    private final Host first;
    private final Host second;
    private final LatencyRecorder init = new LatencyRecorder();
    private final LatencyRecorder firstCalls = new LatencyRecorder();
    private final LatencyRecorder leave = new LatencyRecorder();
    private final LatencyRecorder join = new LatencyRecorder();
    private final CallLatencies cold = new CallLatencies();
    private final CallLatencies warmup = new CallLatencies();
    private final CallLatencies warm = new CallLatencies();
    private int made;

    MeasuredSwarm(MeasuredServer measuredServer, List<Host> hosts) {
      this.measuredServer = measuredServer;
      first = hosts.getFirst();
      second = hosts.getLast();
      hosts.forEach(host -> host.engine().start());
    }

    private ApiClient client(Host host) {
      return new ApiClient(Endpoint.parse(measuredServer.url(host)));
    }

    void begin() throws Exception {
      measuredServer.restart(first);
      measuredServer.restart(second);
      try (ApiClient client = client(first);
          ApiClient other = client(second)) {
        init.measure(() -> init(client));
        firstCalls.measure(() -> {
          for (int turn = 0; turn < FIRST_TURNS; turn++) {
            createConfig(client);
            listServices(client);
            askEngine(client);
          }
        });
        leave.measure(() -> leave(client));
        init(client);
        JsonNode swarm = client.get(RequestTarget.of("swarm"));
        join.measure(() -> join(other, swarm.at("/JoinTokens/Manager").asText()));
        leave(other);
        leave(client);
      }
    }

    private void init(ApiClient client) throws IOException {
      ObjectNode request = JSON.createObjectNode();
      request.put("ListenAddr", "0.0.0.0:2377").put("AdvertiseAddr", first.address() + ":2377");
      client.post(RequestTarget.of("swarm", "init"), request);
    }

    private void join(ApiClient client, String token) throws IOException {
      ObjectNode request = JSON.createObjectNode();
      request.put("ListenAddr", "0.0.0.0:2377").put("AdvertiseAddr", second.address() + ":2377");
      request.put("JoinToken", token).putArray("RemoteAddrs").add(first.address() + ":2377");
      client.post(RequestTarget.of("swarm", "join"), request);
    }

    private static void leave(ApiClient client) throws IOException {
      client.post(RequestTarget.of("swarm", "leave").with("force", "true"), null);
    }

    private void createConfig(ApiClient client) throws IOException {
      ObjectNode config = JSON.createObjectNode().put("Name", "c" + made++).put("Data", "eA==");
      client.post(RequestTarget.of("configs", "create"), config);
    }

    private static void listServices(ApiClient client) throws IOException {
      client.get(RequestTarget.of("services").with("status", "true"));
    }

    /** Makes a call that the Swarm daemon proxies, after a check for cluster volumes. */
    private static void askEngine(ApiClient client) throws IOException {
      client.get(RequestTarget.of("volumes"));
    }

    void settle(ApiClient client) throws IOException {
      init(client);
      for (int i = 0; i < SERVICES; i++) {
        client.post(RequestTarget.of("services", "create"), service("s" + i, 0));
      }
    }

    private static ObjectNode service(String name, int change) {
      ObjectNode spec = JSON.createObjectNode().put("Name", name);
      spec.putObject("Labels").put("change", Integer.toString(change));
      spec.putObject("TaskTemplate").putObject("ContainerSpec").put("Image", "busybox:latest");
      spec.putObject("Mode").putObject("Replicated").put("Replicas", 0);
      return spec;
    }

    void ask(ApiClient client, int turn) throws Exception {
      CallLatencies phase =
          turn < COLD_CALLS ? cold : turn < COLD_CALLS + WARMUP_CALLS ? warmup : warm;
      JsonNode service = client.get(RequestTarget.of("services", "s0"));
      String id = service.at("/ID").asText(); // clients use the ID in updates
      String version = service.at("/Version/Index").asText();
      RequestTarget change = RequestTarget.of("services", id, "update").with("version", version);
      phase.update.measure(() -> client.post(change, service("s0", turn + 1)));
      phase.create.measure(() -> createConfig(client));
      phase.list.measure(() -> listServices(client));
      phase.proxied.measure(() -> askEngine(client));
      phase.images.measure(() -> client.get(RequestTarget.of("images", "json")));
    }
  }

  @Test
  void measuresApiLatencyAgainstDockerEngine() throws Exception {
    try (TestEnvironment testEnvironment = TestEnvironment.open("answers")) {
      MeasuredSwarm nativeSwarm =
          new MeasuredSwarm(
              NATIVE, List.of(testEnvironment.host("ours0"), testEnvironment.host("ours1")));
      MeasuredSwarm dockerSwarm =
          new MeasuredSwarm(
              DOCKER_ENGINE,
              List.of(testEnvironment.host("stock0"), testEnvironment.host("stock1")));
      nativeSwarm.first.daemon().start();
      nativeSwarm.second.daemon().start();
      for (int round = 1; round <= ROUNDS; round++) {
        testEnvironment.journal().step("start " + round);
        nativeSwarm.begin();
        dockerSwarm.begin();
      }
      testEnvironment.journal().step("calls");
      NATIVE.restart(nativeSwarm.first);
      DOCKER_ENGINE.restart(dockerSwarm.first);
      try (ApiClient toNative = nativeSwarm.client(nativeSwarm.first);
          ApiClient toDocker = dockerSwarm.client(dockerSwarm.first)) {
        nativeSwarm.settle(toNative);
        dockerSwarm.settle(toDocker);
        for (int turn = 0; turn < COLD_CALLS + WARMUP_CALLS + CALLS; turn++) {
          nativeSwarm.ask(toNative, turn);
          dockerSwarm.ask(toDocker, turn);
        }
      }
      report(testEnvironment.journal(), nativeSwarm, dockerSwarm);
    }
  }

  private static void report(
      ScenarioLog scenarioLog, MeasuredSwarm nativeSwarm, MeasuredSwarm dockerSwarm) {
    report(scenarioLog, "cold", nativeSwarm.cold, dockerSwarm.cold, COLD_WRITE);
    report(scenarioLog, "warm", nativeSwarm.warm, dockerSwarm.warm, WARM_WRITE);
    scenarioLog.compared(
        "sixty calls after a start", nativeSwarm.firstCalls, dockerSwarm.firstCalls, COLD_WRITE);
    scenarioLog.compared("init", nativeSwarm.init, dockerSwarm.init, MEMBERSHIP);
    scenarioLog.compared("leave --force", nativeSwarm.leave, dockerSwarm.leave, MEMBERSHIP);
    scenarioLog.compared("a manager's join", nativeSwarm.join, dockerSwarm.join, MEMBERSHIP);
  }

  private static void report(
      ScenarioLog log,
      String phase,
      CallLatencies swarm,
      CallLatencies docker,
      double writeTarget) {
    log.compared("service update, " + phase, swarm.update, docker.update, writeTarget);
    log.compared("config create, " + phase, swarm.create, docker.create, writeTarget);
    log.compared("service list, " + phase, swarm.list, docker.list, READ);
    log.compared("proxied volume list, " + phase, swarm.proxied, docker.proxied, PROXIED);
    log.compared("proxied image list, " + phase, swarm.images, docker.images, PROXIED);
  }
}
