package dev.swarm.cli.daemon;

import dev.swarm.core.base.io.Reason;
import dev.swarm.worker.network.dns.DnsStandIn;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** The daemon's hidden mode in which it only answers DNS queries, during a restart. */
public final class DnsStandInCommand {
  /** A daemon passes this to the binary that an upgrade has installed, so it must not change. */
  private static final String FLAG = "--dns-stand-in";

  private DnsStandInCommand() {}

  /** Returns the command line without its last argument; empty outside an installation. */
  static Optional<List<String>> commandLine() {
    return Optional.ofNullable(System.getProperty("swarm.home"))
        .map(home ->
            List.of(Path.of(home, "bin", "swarm").toAbsolutePath().toString(), "daemon", FLAG));
  }

  public static boolean matches(String[] arguments) {
    return arguments.length == 2 && arguments[0].equals(FLAG);
  }

  public static int run(String[] arguments) {
    try {
      DnsStandIn.run(Path.of(arguments[1]), System.out);
      return 0;
    } catch (IOException | InterruptedException e) {
      System.err.println("swarm daemon: " + Reason.of(e));
      return 1;
    }
  }
}
