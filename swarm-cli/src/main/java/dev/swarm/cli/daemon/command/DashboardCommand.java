package dev.swarm.cli.daemon.command;

import dev.swarm.cli.config.ServerCommand;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.context.EndpointSelector;
import dev.swarm.cli.daemon.dashboard.DashboardServer;
import dev.swarm.cli.daemon.dashboard.OneTimeLinkAuth;
import dev.swarm.cli.daemon.log.JavaLoggingBridge;
import dev.swarm.cli.terminal.InvalidFlagException;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.Reason;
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
import java.util.concurrent.CountDownLatch;

/**
 * The {@code swarm dashboard} command: serves the dashboard on loopback and prints a sign-in link.
 */
public final class DashboardCommand {
  private DashboardCommand() {}

  /** Runs {@code swarm dashboard} and returns the exit code. Called by reflection. */
  public static int run(String[] arguments) {
    return ServerCommandRunner.run(ServerCommand.DASHBOARD, arguments, DashboardCommand::call);
  }

  private static int call(ServerArguments arguments) throws InterruptedException {
    Optional<Integer> port = arguments.port();
    JavaLoggingBridge.bridge();
    Endpoint daemon;
    try {
      daemon = daemon(arguments);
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

  private static Endpoint daemon(ServerArguments arguments) throws IOException {
    try {
      Map<String, String> flags = new HashMap<>();
      arguments.value("host").ifPresent(value -> flags.put("host", value));
      arguments.value("context").ifPresent(value -> flags.put("context", value));
      Endpoint daemon = new EndpointSelector(flags, System.getenv()).select(Endpoint.DEFAULT);
      if (daemon.usesSsh()) {
        throw new IOException(
            "cannot serve the dashboard over SSH, because each request would log in: run it on a"
                + " manager, and forward its port with 'ssh -L'");
      }
      return daemon;
    } catch (IllegalArgumentException e) {
      throw new InvalidFlagException(String.valueOf(e.getMessage()));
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
