package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Counts which task gets each request through the proxy, while tasks and nodes come and go. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class ProxyDeliveryIT {
  private static final String SITE = "https://shop.example.com/";

  /** Answers with its task and connection, and logs the requests that it does not answer. */
  private static final String SERVER =
      """
      while read -r method path rest; do
        length=0
        while read -r name value && [ -n "$value" ]; do
          if [ "$name" = Content-Length: ]; then length=${value%?}; fi
        done
        if [ $length != 0 ]; then read -rn $length body; fi
        case $path in
          /drop) echo $method $path >>/shared/log; exit ;;
          /kill) echo $method $path >>/shared/log; kill -9 -1; sleep 5 ;;
        esac
        text="$HOSTNAME $$"
        printf 'HTTP/1.1 200 OK\\r\\nContent-Length: %d\\r\\n\\r\\n%s\\n' $((${#text} + 1)) "$text"
      done
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("proxy-delivery");
  private final Host first = lab.host("node1");
  private final Host second = lab.host("node2");
  private final Path shared = lab.directory().resolve("shared");
  private final TestCa ca = TestCa.start(lab, first);

  ProxyDeliveryIT() throws IOException {}

  @Test
  void eachRequestArrivesOnceAtAnyReplica() throws IOException {
    Files.writeString(Files.createDirectory(shared).resolve("serve"), SERVER);
    SwarmSetup.start(first, second);
    RealImages.caddy(List.of(first, second));
    ca.enableProxy(first).ok();
    // The routing mesh is not under test.
    first
        .swarm(
            "service",
            "update",
            "--no-resolve-image",
            "--constraint-add=node.hostname==node1",
            "swarm-proxy")
        .ok();
    first.swarm("network", "create", "--driver=overlay", "shop").ok();
    // A task listens only a second after its start, and does not finish its requests.
    first
        .swarm(
            "service",
            "create",
            "--name=web",
            "--network=shop",
            "--no-resolve-image",
            "--init",
            "--update-monitor=1s",
            "--restart-delay=1s",
            "--mount=type=bind,target=/shared,source=" + shared,
            "--multiple-writers",
            "--constraint=node.labels.closed!=yes",
            "--domain=shop.example.com:8000",
            "busybox",
            "sh",
            "-c",
            "sleep 1; exec nc -ll -p 8000 -e sh /shared/serve")
        .ok();

    spreadOverReplicasAndACanary();
    rollOutUnderLoad();
    dropAndKill();
    serveWithoutTheDaemon();
    loseANode();
    holdRequestsWithoutATask();
  }

  /** Returns the answers to sequential requests on one connection. */
  private List<String> requests(int count, String option) {
    List<String> answers =
        ca.get(first, SITE + "[1-" + count + "]", "-f", "--fail-early", option)
            .ok()
            .lines()
            .toList();
    assertEquals(count, answers.size());
    return answers;
  }

  private static Map<String, Long> byTask(List<String> answers) {
    return answers.stream()
        .collect(
            Collectors.groupingBy(answer -> answer.replaceFirst(" .*", ""), Collectors.counting()));
  }

  /** Waits until so many tasks answer, on connections that the proxy keeps. */
  private void awaitTasks(int count) {
    Poller.await(
        count + " tasks answer",
        SwarmDriver.LIMIT,
        () -> {
          List<String> answers = requests(60, "--get");
          return byTask(answers).size() == count && Set.copyOf(answers).size() < 20;
        });
  }

  private void spreadOverReplicasAndACanary() {
    lab.journal().step("scale up, and add a canary");
    awaitTasks(1);
    first.swarm("service", "scale", "web=3").ok();
    first
        .swarm(
            "service", "update", "--no-resolve-image", "--update-canary=1", "--env-add=V=2", "web")
        .ok();
    awaitTasks(4);
    for (String option : List.of("--get", "-dx=1")) {
      List<String> answers = requests(600, option);
      Map<String, Long> shares = byTask(answers);
      lab.journal().step(option + " " + shares.values());
      assertEquals(
          4,
          shares.values().stream().filter(share -> share >= 90 && share <= 210).count(),
          shares::toString);
      assertTrue(Set.copyOf(answers).size() < 100, "connections are kept");
    }
  }

  private void rollOutUnderLoad() {
    lab.journal().step("roll out under load");
    var rollout = CompletableFuture.runAsync(() -> first.swarm("service", "promote", "web").ok());
    while (!rollout.isDone()) {
      requests(50, "--get");
      requests(50, "-dx=1");
    }
    rollout.join();
    awaitTasks(3);
  }

  private void dropAndKill() throws IOException {
    lab.journal().step("drop a request, and kill a task");
    // The last request of each series takes a used connection.
    for (String request : List.of("POST /drop", "POST /kill", "GET /kill")) {
      Path log = Files.writeString(shared.resolve("log"), "");
      String option = request.startsWith("GET") ? "--get" : "-dx=1";
      String url = SITE + request.replaceFirst(".*/", "");
      String codes = ca.get(first, SITE + "[1-30]", url, option, "-w", "%{http_code}\n").ok();
      assertTrue(codes.strip().endsWith("\n502"), codes);
      assertEquals(List.of(request), Files.readAllLines(log));
      awaitTasks(3);
    }
  }

  private void serveWithoutTheDaemon() {
    lab.journal().step("kill the daemon");
    first.daemon().kill();
    assertEquals(3, byTask(requests(200, "--get")).size());
    assertEquals(3, byTask(requests(200, "-dx=1")).size());
    first.daemon().start();
    awaitTasks(3);
  }

  private void holdRequestsWithoutATask() {
    lab.journal().step("scale to zero and back");
    first.swarm("service", "scale", "--detach", "web=0").ok();
    Poller.await(
        "the stopped site answers",
        SwarmDriver.LIMIT,
        () -> ca.get(first, SITE, "-m1", "-w", "%{http_code}").out().endsWith("503"));
    first.swarm("node", "update", "--label-add=closed=yes", "node1").ok();
    first.swarm("service", "scale", "--detach", "web=3").ok();
    Poller.await(
        "a request waits", SwarmDriver.LIMIT, () -> ca.get(first, SITE, "-m1").code() != 0);
    var held =
        Stream.of("--get", "-dx=1")
            .map(option ->
                CompletableFuture.supplyAsync(
                    () -> requests(1, option), Thread::startVirtualThread))
            .toList();
    first.swarm("node", "update", "--label-rm=closed", "node1").ok();
    held.forEach(CompletableFuture::join);
    awaitTasks(3);
  }

  private void loseANode() {
    lab.journal().step("lose a node");
    assertTrue(second.docker("ps").ok().contains("web."));
    String proxy = first.docker("ps", "-ql", "--filter=name=swarm-proxy").line();
    Poller.await(
        "no request can be on its way",
        SwarmDriver.LIMIT,
        () ->
            !first
                .docker("exec", proxy, "busybox", "cat", "/proc/net/tcp")
                .ok()
                .contains(":1F40 01"));
    second.partition();
    requests(100, "-dx=1");
    awaitTasks(3);
  }
}
