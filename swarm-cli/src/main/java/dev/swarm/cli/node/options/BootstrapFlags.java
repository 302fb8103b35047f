package dev.swarm.cli.node.options;

import static dev.swarm.cli.config.DaemonOption.BOOTSTRAP_ADDR;
import static dev.swarm.cli.config.DaemonOption.BOOTSTRAP_EXPECT;
import static dev.swarm.cli.config.DaemonOption.BOOTSTRAP_PEERS;
import static dev.swarm.cli.config.DaemonOption.BOOTSTRAP_SECRET_FILE;

import dev.swarm.cli.config.DaemonSettings;
import dev.swarm.cli.node.bootstrap.BootstrapMessageCipher;
import dev.swarm.cli.node.bootstrap.BootstrapOptions;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.port.Reason;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;

/**
 * Parses the {@code --bootstrap-*} flags, with which several machines form a swarm automatically.
 */
final class BootstrapFlags {
  private static final int SECRET_BYTES_MAX = 1 << 20;

  private BootstrapFlags() {}

  static Optional<BootstrapOptions> parse(DaemonSettings daemonSettings) {
    String expect = daemonSettings.text(BOOTSTRAP_EXPECT);
    List<String> peers = daemonSettings.list(BOOTSTRAP_PEERS);
    String file = daemonSettings.text(BOOTSTRAP_SECRET_FILE);
    if (expect.isEmpty() && peers.isEmpty() && file.isEmpty()) {
      return Optional.empty();
    }
    if (peers.isEmpty()) {
      throw invalid(
          "--bootstrap-expect and --bootstrap-secret-file need --bootstrap-peers, the addresses of"
              + " all peers");
    }
    if (file.isEmpty()) {
      throw invalid(
          "--bootstrap-peers needs --bootstrap-secret-file, which the peers use to authenticate"
              + " each other");
    }
    List<HostPort> places = peers.stream().map(BootstrapFlags::peer).toList();
    if (new HashSet<>(places).size() < places.size()) {
      throw invalid("--bootstrap-peers lists the same peer twice");
    }
    return Optional.of(
        new BootstrapOptions(
            expected(expect, places.size()),
            places,
            secret(Path.of(file)),
            listen(daemonSettings.text(BOOTSTRAP_ADDR))));
  }

  private static HostPort peer(String text) {
    try {
      HostPort peer = HostPort.parse(text, BootstrapOptions.PORT);
      if (!peer.host().isEmpty()) {
        return peer;
      }
    } catch (IllegalArgumentException e) {
      throw invalid("--bootstrap-peers: '" + HostPort.excerpt(text) + "' " + e.getMessage());
    }
    throw invalid("--bootstrap-peers: '" + text + "' has no host name or IP address");
  }

  /**
   * Parses {@code --bootstrap-expect}, which must be a majority so that only one swarm can form.
   */
  private static int expected(String text, int peers) {
    int least = peers / 2 + 1;
    int expected = text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : 0;
    if (expected < least || expected > peers) {
      throw invalid(
          "--bootstrap-expect (how many of the %d peers in --bootstrap-peers are required to"
                  .formatted(peers)
              + " initialize a swarm) must be from %d to %d, not %s"
                  .formatted(least, peers, text.isEmpty() ? "empty" : text));
    }
    return expected;
  }

  private static BootstrapMessageCipher secret(Path file) {
    String flag = "--bootstrap-secret-file " + file;
    try {
      if (Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)) {
        throw invalid(flag + " is world-readable: run 'chmod 600' on it");
      }
      return new BootstrapMessageCipher(TextFileReader.read(file, SECRET_BYTES_MAX).strip());
    } catch (IOException e) {
      throw new IllegalArgumentException(flag + " cannot be read: " + Reason.of(e), e);
    } catch (BootstrapMessageCipher.TooShortException e) {
      throw new IllegalArgumentException(flag + " " + e.getMessage(), e);
    }
  }

  private static InetSocketAddress listen(String text) {
    try {
      HostPort address = HostPort.parse(text, BootstrapOptions.PORT);
      return new InetSocketAddress(InetAddress.getByName(address.host()), address.port());
    } catch (IllegalArgumentException | UnknownHostException e) {
      throw new IllegalArgumentException(
          "--bootstrap-addr must be a local address and port, like 10.0.0.7:2378, not " + text, e);
    }
  }

  private static IllegalArgumentException invalid(String sentence) {
    return new IllegalArgumentException(sentence);
  }
}
