package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Host;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * A TCP and UDP client for {@link AddressEchoServer} that connects from a given host or container.
 *
 * @param place runs a command on that host or in that container
 */
record EchoClient(Function<List<String>, CommandResult> place) {
  // A datagram must be read in one call, so use head: bash reads byte by byte.
  private static final String LINE =
      "exec 3<>/dev/$0/$1/$2 && { [ $0 = tcp ] || echo x >&3; } && timeout 3 head -n 1 <&3";
  // Sends and receives concurrently, and counts the bytes that come back.
  private static final String BULK =
      "exec 3<>/dev/tcp/$0/$1 && read -r line <&3 && { head -c $2 /dev/zero >&3 & }"
          + " && head -c $2 <&3 | wc -c";

  static EchoClient from(Host host) {
    return new EchoClient(words -> host.run(words.toArray(String[]::new)));
  }

  static EchoClient from(OverlayNode node, String container) {
    return new EchoClient(words -> node.inContainer(container, words.toArray(String[]::new)));
  }

  /** Sends the given number of bytes and returns the line with which the server confirms them. */
  String send(String address, int port, long bytes) {
    String script = "exec 3<>/dev/tcp/$0/$1 && head -c $2 /dev/zero >&3 && head -n 1 <&3";
    return bash(script, address, Integer.toString(port), Long.toString(bytes)).line();
  }

  static EchoClient from(Host host, long pid) {
    return new EchoClient(words -> {
      List<String> inside =
          new ArrayList<>(List.of("nsenter", "-t", Long.toString(pid), "--net", "--"));
      inside.addAll(words);
      return host.run(inside.toArray(String[]::new));
    });
  }

  private CommandResult bash(String script, String... arguments) {
    List<String> words = new ArrayList<>(List.of("timeout", "30", "bash", "-c", script));
    words.addAll(List.of(arguments));
    return place.apply(words);
  }

  CommandResult tcp(String address, int port) {
    return bash(LINE, "tcp", address, Integer.toString(port));
  }

  CommandResult udp(String address, int port) {
    return bash(LINE, "udp", address, Integer.toString(port));
  }

  /** Sends one datagram of the given size and reads the reply. */
  CommandResult udp(String address, int port, int bytes) {
    String script =
        "exec 3<>/dev/udp/$0/$1 && dd if=/dev/zero bs=$2 count=1 >&3 && timeout 3 head -n 1 <&3";
    return bash(script, address, Integer.toString(port), Integer.toString(bytes));
  }

  /** Connects several times in a row, and returns the distinct replies. */
  Set<String> replies(String protocol, String address, int port, int times) {
    String script = "for i in $(seq $3); do (" + LINE + ") || exit; done";
    List<String> lines =
        bash(script, protocol, address, Integer.toString(port), Integer.toString(times))
            .ok()
            .lines()
            .toList();
    assertEquals(times, lines.size(), lines::toString);
    return new TreeSet<>(lines);
  }

  /** Sends the given number of bytes and returns how many were echoed. */
  long bulk(String address, int port, long bytes) {
    return Long.parseLong(bash(BULK, address, Integer.toString(port), Long.toString(bytes)).line());
  }
}
