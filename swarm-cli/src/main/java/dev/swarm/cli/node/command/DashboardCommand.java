package dev.swarm.cli.node.command;

import dev.swarm.cli.context.EndpointSelector;
import dev.swarm.cli.http.ApiClient;
import dev.swarm.cli.http.Endpoint;
import dev.swarm.cli.http.RequestTarget;
import dev.swarm.cli.node.dashboard.DashboardServer;
import dev.swarm.cli.node.dashboard.OneTimeLinkAuth;
import dev.swarm.cli.node.log.JavaLoggingBridge;
import dev.swarm.core.port.IdSource;
import dev.swarm.core.port.Reason;
import dev.swarm.host.SystemClock;
import dev.swarm.manager.RandomIds;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/**
 * The {@code swarm dashboard} command: serves the dashboard on loopback and prints a sign-in link.
 */
@Command(
    name = "swarm dashboard",
    description = {
      "Serve the web dashboard and print a single-use sign-in link.",
      "Listens on 127.0.0.1 until Ctrl-C. Press Enter for a new link."
    },
    mixinStandardHelpOptions = true,
    sortOptions = false)
public final class DashboardCommand implements Callable<Integer> {
  private static final int PORT_MAX = 65_535;

  @CommandLine.Spec
  private CommandLine.Model.CommandSpec spec = CommandLine.Model.CommandSpec.create();

  @Option(
      names = {"-H", "--host"},
      paramLabel = "URL",
      description =
          "Manager daemon to connect to (default: SWARM_HOST, or " + Endpoint.DEFAULT + ")")
  private Optional<String> host = Optional.empty();

  @Option(
      names = {"-c", "--context"},
      paramLabel = "NAME",
      description = "Stored context to use")
  private Optional<String> context = Optional.empty();

  @Option(
      names = "--port",
      paramLabel = "PORT",
      description = "Port to listen on at 127.0.0.1 (default: a free port)")
  private Optional<Integer> port = Optional.empty();

  /** Runs {@code swarm dashboard} and returns the exit code. Called by reflection. */
  public static int run(String[] arguments) {
    return ServerCommandRunner.run(new DashboardCommand(), arguments);
  }

  @Override
  public Integer call() throws InterruptedException {
    JavaLoggingBridge.bridge();
    Endpoint daemon;
    try {
      daemon = daemon();
    } catch (IOException e) {
      System.err.println("swarm: " + Reason.of(e));
      return 1;
    }
    IdSource ids = new RandomIds(new SecureRandom());
    OneTimeLinkAuth links = new OneTimeLinkAuth(ids);
    try (DashboardServer server =
        DashboardServer.start(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), port.orElse(0)),
            Optional.empty(),
            links,
            daemon,
            ids,
            new SystemClock())) {
      requireDaemon(daemon);
      print(links, server);
      printLinkOnEachEnter(links, server);
      return 0;
    } catch (IOException e) {
      System.err.println("swarm: " + Reason.of(e));
      return 1;
    }
  }

  private Endpoint daemon() throws IOException {
    if (port.isPresent() && (port.get() < 1 || port.get() > PORT_MAX)) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), "--port must be a number from 1 to 65535, not " + port.get());
    }
    try {
      Map<String, String> flags = new HashMap<>();
      host.ifPresent(value -> flags.put("host", value));
      context.ifPresent(value -> flags.put("context", value));
      Endpoint daemon = new EndpointSelector(flags, System.getenv()).select(Endpoint.DEFAULT);
      if (daemon.usesSsh()) {
        throw new IOException(
            "cannot serve the dashboard over SSH, because each request would log in: run it on a"
                + " manager, and forward its port with 'ssh -L'");
      }
      return daemon;
    } catch (IllegalArgumentException e) {
      throw new CommandLine.ParameterException(
          spec.commandLine(), String.valueOf(e.getMessage()), e);
    }
  }

  /** Throws if the daemon is unreachable, so that no useless link is printed. */
  private static void requireDaemon(Endpoint daemon) throws IOException {
    try (ApiClient client = new ApiClient(daemon)) {
      var _ = client.get(RequestTarget.of("version"));
    }
  }

  private static void print(OneTimeLinkAuth links, DashboardServer server) {
    System.out.println(links.next(server.port()));
    System.out.flush();
  }

  private static void printLinkOnEachEnter(OneTimeLinkAuth links, DashboardServer server)
      throws InterruptedException {
    try {
      BufferedReader keys =
          new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      while (keys.readLine() != null) {
        print(links, server);
      }
    } catch (IOException e) {
      // Standard input is unreadable: keep serving without new links.
    }
    new CountDownLatch(1).await();
  }
}
