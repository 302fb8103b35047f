package dev.swarm.node;

import static dev.swarm.node.client.Specs.generic;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.compose.ComposeFile;
import dev.swarm.manager.micrometer.ClusterGauges;
import dev.swarm.manager.micrometer.MicrometerMeasures;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.node.client.LogQuery;
import dev.swarm.node.client.Requeue;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;
import dev.swarm.worker.engine.SimpleEngine;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * An application for {@link ServletContainer} that uses most parts of the library on the
 * container's thread: two managers, a worker, both kinds of clients, a Compose file and metrics.
 */
public final class WebApplication implements Callable<String> {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);
  private static final String COMPOSE_FILE =
      "services: {web: {image: nginx, ports: ['80:80'], deploy: {replicas: 0}}}";

  private final Path directory;
  private final List<Integer> ports;
  private final MeterRegistry registry = new SimpleMeterRegistry();

  /** Takes two ports for each of three nodes. A later deploy resumes from the same directory. */
  public WebApplication(Path directory, List<Integer> ports) {
    this.directory = directory;
    this.ports = ports;
  }

  /** Returns a line that a task has logged. */
  @Override
  public String call() throws Exception {
    try (SimpleEngine engine =
            SimpleEngine.of(
                "echo",
                task -> {
                  task.log(task.payload());
                  new CountDownLatch(1).await();
                });
        SwarmNode first = node(0).measures(new MicrometerMeasures(registry)).start();
        SwarmNode second = node(1).start();
        SwarmNode worker = node(2).engine(engine).start()) {
      new ClusterGauges(first::manager).bindTo(registry);
      CountDownLatch reconciled = new CountDownLatch(1);
      for (SwarmNode node : List.of(first, second, worker)) {
        node.onRoleChange(role -> {});
        node.reconcile(
            node.client().services(),
            Map.of(),
            (key, cache) -> {
              reconciled.countDown();
              return Requeue.after(Duration.ofMinutes(10));
            });
        node.awaitReady(TIMEOUT);
      }
      use(first.client());
      use(second.client());
      first.backup().writeTo(OutputStream.nullOutputStream());
      var _ = first.health();
      registry.getMeters().forEach(meter -> meter.measure().forEach(value -> value.getValue()));
      if (!reconciled.await(TIMEOUT.toSeconds(), TimeUnit.SECONDS)) {
        throw new AssertionError("no reconciler was called");
      }
      try (SwarmClient remote = SwarmClient.connect(credential(first.client()))) {
        return use(remote);
      }
    } finally {
      registry.close();
    }
  }

  private SwarmNode.Builder node(int index) {
    List<String> peers = List.of("127.0.0.1:" + ports.get(1), "127.0.0.1:" + ports.get(3));
    var listen = new InetSocketAddress(InetAddress.getLoopbackAddress(), ports.get(2 * index + 1));
    return SwarmNode.builder(directory.resolve("node" + index))
        .hostname("node" + index)
        .listen("127.0.0.1:" + ports.get(2 * index))
        .bootstrap(Bootstrap.of(peers, "s".repeat(32)).withListen(listen));
  }

  private static String use(SwarmClient client) throws IOException {
    SwarmClient swarm = client.withTimeout(TIMEOUT);
    var file = ComposeFile.read(new ByteArrayInputStream(COMPOSE_FILE.getBytes(UTF_8)), Map.of());
    swarm.stacks().deploy("shop", file).await(TIMEOUT);
    swarm.services().create(generic("echo", "echo", "hello")).awaitRunning(TIMEOUT);
    try (var watch = swarm.services().watch(Map.of());
        var events = swarm.events();
        var logs = swarm.services().logs("echo", LogQuery.all().follow())) {
      return logs.poll(TIMEOUT).orElseThrow().text();
    } finally {
      swarm.services().remove("echo");
    }
  }

  private Path credential(SwarmClient swarm) throws IOException {
    Path file = directory.resolve("ops.pem");
    if (Files.exists(file)) {
      return file;
    }
    swarm.users().setAccess(UserAccessSpec.newBuilder().setEnabled(true).build());
    UserSpec user = UserSpec.newBuilder().setName("ops").setRole(UserRole.USER_ROLE_ADMIN).build();
    return Files.writeString(file, swarm.users().create(user, Duration.ZERO));
  }
}
