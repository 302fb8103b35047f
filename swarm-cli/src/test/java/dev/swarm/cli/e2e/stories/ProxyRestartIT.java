package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.EngineKind;
import dev.swarm.cli.e2e.lab.ExternalCommands;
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
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks names, sticky sessions and host name listeners while daemons and proxy tasks restart. */
@NeedsHosts
@NeedsRealPrograms
@FullSuiteOnly
@Tag("alone") // the proxy waits only 1 s for a lookup, and then uses the virtual IP
@Timeout(value = 15, unit = TimeUnit.MINUTES)
final class ProxyRestartIT {
  private static final String SITE = "https://shop.example.com/";
  private static final int RESTARTS = 10;

  /** Starts a lookup every 50 ms, and prints each one's result and milliseconds. */
  private static final String LOOKUPS =
      """
      #include <netdb.h>
      #include <stdio.h>
      #include <signal.h>
      #include <time.h>
      #include <unistd.h>
      static long now(void) {
        struct timespec time;
        clock_gettime(CLOCK_MONOTONIC, &time);
        return time.tv_sec * 1000 + time.tv_nsec / 1000000;
      }
      int main(void) {
        signal(SIGCHLD, SIG_IGN);
        for (;; usleep(50000)) {
          if (fork() == 0) {
            struct addrinfo *found;
            long start = now();
            int error = getaddrinfo("web", NULL, NULL, &found);
            printf("%d %ld\\n", error, now() - start);
            return 0;
          }
        }
      }
      """;

  @AutoClose private final TestEnvironment lab = TestEnvironment.open("proxy-restart");
  private final Host first = lab.host("node1");
  private final Host second = lab.host("node2");
  private final TestCa ca = TestCa.start(lab, first);
  private final String jar = ca.host().disk().resolve("cookies").toString();

  ProxyRestartIT() throws IOException {}

  @Test
  void namesResolveAndSessionsStayThroughRestarts() throws IOException {
    second.engine().of(EngineKind.STOCK);
    SwarmSetup.start(first, second);
    RealImages.caddy(List.of(first, second));
    ca.enableProxy(first).ok();
    first.swarm("network", "create", "--driver=overlay", "--internal", "back").ok();
    first.swarm("network", "create", "--driver=overlay", "front").ok();
    // As Next.js does, the server listens on the first address of its host name.
    first
        .swarm(
            "service",
            "create",
            "--name=web",
            "--replicas=6",
            "--network=back",
            "--network=front",
            "--no-resolve-image",
            "--update-monitor=1s",
            "--domain=shop.example.com:8000",
            "--label=dev.swarm.domain.sticky=true",
            "caddy:2.11.2",
            "sh",
            "-c",
            "exec caddy respond --listen=$(busybox awk -v name=$HOSTNAME '$2 == name {print $1;"
                + " exit}' /etc/hosts):8000 $HOSTNAME")
        .ok();
    Poller.await("all tasks answer", SwarmDriver.LIMIT, () -> tasksThatAnswer(first).size() == 6);

    Set<String> own = tasksThatAnswer(first, "-b", jar, "-c", jar);
    assertEquals(1, own.size(), own::toString);
    assertEquals(own, tasksThatAnswer(second, "-b", jar));
    first
        .swarm(
            "service",
            "update",
            "--no-resolve-image",
            "--label-add=dev.swarm.domain.compress=true",
            "web")
        .ok();
    assertEquals(own, tasksThatAnswer(first, "-b", jar));

    restartUnderLookups(own);
  }

  @Test
  void sessionStaysInASwarmWithADockerEngineNode() throws IOException {
    SwarmDriver swarm = SwarmDriver.init(first);
    swarm.joinDockerEngine(second);
    RealImages.caddy(List.of(first, second));
    ca.enableProxy(first).ok();
    first.swarm("network", "create", "--driver=overlay", "front").ok();
    first
        .swarm(
            "service",
            "create",
            "--name=web",
            "--replicas=4",
            "--network=front",
            "--no-resolve-image",
            "--update-monitor=1s",
            "--domain=shop.example.com:8000",
            "--label=dev.swarm.domain.sticky=true",
            "caddy:2.11.2",
            "sh",
            "-c",
            "exec caddy respond --listen=:8000 $HOSTNAME")
        .ok();
    Poller.await("all tasks answer", SwarmDriver.LIMIT, () -> tasksThatAnswer(first).size() == 4);

    Set<String> own = tasksThatAnswer(first, "-b", jar, "-c", jar);
    assertEquals(1, own.size(), own::toString);
    Poller.await(
        "the proxy has left the Docker Engine node",
        SwarmDriver.LIMIT,
        () -> second.docker("ps", "-q", "--filter=name=swarm-proxy").ok().isBlank());
    assertEquals(own, tasksThatAnswer(first, "-b", jar));

    first
        .swarm(
            "service", "update", "--no-resolve-image", "--label-rm=dev.swarm.domain.sticky", "web")
        .ok();
    Poller.await(
        "the proxy has returned",
        SwarmDriver.LIMIT,
        () -> !second.docker("ps", "-q", "--filter=name=swarm-proxy").ok().isBlank());
  }

  /** Makes 40 requests, each on a new connection. */
  private Set<String> tasksThatAnswer(Host node, String... options) {
    String[] all =
        Stream.concat(
                Stream.of("-f", "--fail-early", "--http1.1", "-HConnection: close", "-w\\n"),
                Stream.of(options))
            .toArray(String[]::new);
    return Set.copyOf(ca.get(node, SITE + "[1-40]", all).ok().lines().toList());
  }

  private void restartUnderLookups(Set<String> own) throws IOException {
    Path programs = Files.createDirectory(lab.directory().resolve("programs"));
    Path source = Files.writeString(programs.resolve("lookups.c"), LOOKUPS);
    List<String> compilers = List.of("gcc", "musl-gcc");
    for (String compiler : compilers) {
      ExternalCommands.run(
              List.of(
                  compiler,
                  "-static",
                  "-o",
                  programs.resolve(compiler).toString(),
                  source.toString()))
          .ok();
      first
          .swarm(
              "service",
              "create",
              "--name=" + compiler,
              "--mode=global",
              "--network=front",
              "--no-resolve-image",
              "--update-monitor=1s",
              "--mount=type=bind,target=/programs,source=" + programs,
              "busybox",
              "/programs/" + compiler)
          .ok();
    }
    var restarts =
        CompletableFuture.runAsync(() -> {
          for (int i = 0; i < RESTARTS; i++) {
            DaemonProcess daemon = (i % 2 == 0 ? first : second).daemon();
            daemon.stop();
            daemon.start();
            Poller.await(
                "both nodes are connected",
                SwarmDriver.LIMIT,
                () -> first.swarm("health").succeeded());
          }
        });
    List<Double> seconds = new ArrayList<>();
    while (!restarts.isDone()) {
      for (String line :
          ca.get(first, SITE + "[1-20]", "-f", "--rate", "20/s", "-b", jar, "-w %{time_total}\\n")
              .ok()
              .lines()
              .toList()) {
        assertEquals(own, Set.of(line.replaceFirst(" .*", "")), line);
        seconds.add(Double.valueOf(line.replaceFirst(".* ", "")));
      }
    }
    restarts.join();
    lab.journal()
        .step(
            "%d requests, the slowest in %s s".formatted(seconds.size(), Collections.max(seconds)));
    for (String compiler : compilers) {
      checkLookups(compiler);
    }
  }

  private void checkLookups(String service) {
    List<String> lookups =
        Stream.of(first, second)
            .flatMap(host ->
                host.docker("logs", host.docker("ps", "-q", "--filter=name=^" + service).line())
                    .ok()
                    .lines())
            .toList();
    int slowest =
        lookups.stream()
            .mapToInt(line -> Integer.parseInt(line.replaceFirst(".* ", "")))
            .max()
            .orElseThrow();
    lab.journal()
        .step("%s: %d lookups, the slowest in %d ms".formatted(service, lookups.size(), slowest));
    assertEquals(List.of(), lookups.stream().filter(line -> !line.startsWith("0 ")).toList());
  }
}
