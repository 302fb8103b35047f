package dev.swarm.worker.lifecycle;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.net.HostPort;
import dev.swarm.worker.api.SwarmException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.util.Locale;
import java.util.Optional;

/** Tests whether a manager could listen on an address. */
final class ListenProbe {
  private ListenProbe() {}

  static Optional<SwarmException> obstacle(InetSocketAddress listen) {
    // A socket that is bound but does not listen keeps no other node from starting its manager.
    try (Socket probe = new Socket(Proxy.NO_PROXY)) {
      probe.setReuseAddress(true);
      probe.bind(listen);
      return Optional.empty();
    } catch (IOException e) {
      return Optional.of(
          new SwarmException(
              "listen tcp %s: bind: %s"
                  .formatted(HostPort.of(listen), Reason.of(e).toLowerCase(Locale.ROOT)),
              e));
    }
  }
}
