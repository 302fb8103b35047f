package dev.swarm.cli.daemon.options;

import dev.swarm.cli.daemon.api.EngineApiServer.ListenAddresses;
import dev.swarm.cli.daemon.api.EngineApiServer.TcpListenAddress;
import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.core.net.HostPort;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** Parses {@code --host} and the TLS flags, in dockerd's syntax. */
final class HostFlagParser {
  private static final int PLAIN_PORT = 2375;

  /** {@code HOST:PORT} without a scheme, which dockerd also accepts. */
  private static final Pattern BARE_TCP = Pattern.compile("[^/]*:[0-9]+");

  private static final int TLS_PORT = 2376;

  private HostFlagParser() {}

  /**
   * The flags that secure TCP listeners.
   *
   * @param ca empty if unset, like {@code cert} and {@code key}
   * @param insecureTcp whether to allow unauthenticated TCP on non-loopback addresses
   */
  record TcpFlags(boolean tlsVerify, String ca, String cert, String key, boolean insecureTcp) {
    static final TcpFlags NONE = new TcpFlags(false, "", "", "", false);

    /** Returns the TLS files; empty if TLS is off. Throws if the TLS flags are incomplete. */
    Optional<TlsCertificateFiles> tls() {
      if (!tlsVerify) {
        if (!ca.isEmpty() || !cert.isEmpty() || !key.isEmpty()) {
          throw new IllegalArgumentException(
              "--tlscacert, --tlscert and --tlskey need --tlsverify: TLS without client"
                  + " certificates is not supported");
        }
        return Optional.empty();
      }
      if (ca.isEmpty() || cert.isEmpty() || key.isEmpty()) {
        throw new IllegalArgumentException(
            "--tlsverify needs the PEM files --tlscacert, --tlscert and --tlskey");
      }
      return Optional.of(new TlsCertificateFiles(Path.of(ca), Path.of(cert), Path.of(key)));
    }
  }

  /**
   * Parses the listen addresses, and ignores duplicates.
   *
   * @throws IllegalArgumentException if an address or a flag is invalid
   */
  static ListenAddresses parse(List<String> hosts, TcpFlags flags) {
    Optional<TlsCertificateFiles> tls = flags.tls();
    List<Path> sockets = new ArrayList<>();
    List<TcpListenAddress> tcp = new ArrayList<>();
    for (String written : new LinkedHashSet<>(hosts)) {
      String host = BARE_TCP.matcher(written).matches() ? "tcp://" + written : written;
      if (host.startsWith("tcp://")) {
        tcp.add(tcp(host, tls, flags.insecureTcp()));
      } else if (host.startsWith("fd://")) {
        throw new IllegalArgumentException(
            "--host fd:// (systemd socket activation) is not supported: use"
                + " unix:///an/absolute/path");
      } else {
        sockets.add(unixPath("--host", host));
      }
    }
    if (tls.isPresent() && tcp.isEmpty()) {
      throw new IllegalArgumentException("--tlsverify requires a tcp:// address in --host");
    }
    return new ListenAddresses(sockets, tcp);
  }

  /** Parses an absolute socket path or {@code unix://} URL. Errors name the flag {@code option}. */
  static Path unixPath(String option, String url) {
    String path = url.startsWith("unix://") ? url.substring("unix://".length()) : url;
    if (!path.startsWith("/")) {
      throw new IllegalArgumentException(
          option + " must be unix:///an/absolute/path" + orTcp(option) + ", not " + url);
    }
    return Path.of(path);
  }

  private static String orTcp(String option) {
    return option.equals("--host") ? " or tcp://ADDRESS:PORT" : "";
  }

  // API access equals root access, so an unauthenticated port is limited to loopback by default.
  private static TcpListenAddress tcp(
      String host, Optional<TlsCertificateFiles> tls, boolean insecure) {
    String text = host.substring("tcp://".length());
    HostPort written =
        parse(
            host,
            text.endsWith("/") ? text.substring(0, text.length() - 1) : text,
            tls.isPresent() ? TLS_PORT : PLAIN_PORT);
    InetSocketAddress at = new InetSocketAddress(resolve(host, written.host()), written.port());
    if (tls.isEmpty() && !insecure && !at.getAddress().isLoopbackAddress()) {
      throw new IllegalArgumentException(
          "--host "
              + host
              + " would give anyone on the network root access to this machine: use --tlsverify,"
              + " listen on 127.0.0.1, or accept the risk with --insecure-tcp");
    }
    return new TcpListenAddress(at, tls);
  }

  private static InetAddress resolve(String host, String name) {
    try {
      return name.isEmpty() ? new InetSocketAddress(0).getAddress() : InetAddress.getByName(name);
    } catch (UnknownHostException e) {
      throw new IllegalArgumentException(
          "--host " + host + ": " + name + " is not an address of this machine", e);
    }
  }

  private static HostPort parse(String host, String text, int fallback) {
    try {
      return HostPort.parse(text, fallback);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(
          "--host " + host + " " + e.getMessage() + "; use tcp://ADDRESS:PORT", e);
    }
  }
}
