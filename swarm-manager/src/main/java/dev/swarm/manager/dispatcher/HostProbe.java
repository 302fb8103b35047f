package dev.swarm.manager.dispatcher;

import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;

/** Probes whether a host answers on the network. May block for as long as {@code timeout}. */
@FunctionalInterface
public interface HostProbe {
  boolean answers(String addr, Duration timeout);

  /** Sends an ICMP echo request if permitted, otherwise connects to the TCP echo port. */
  static boolean ping(String addr, Duration timeout) {
    try {
      return InetAddress.ofLiteral(addr).isReachable((int) timeout.toMillis());
    } catch (IOException | IllegalArgumentException e) {
      return false; // treated as unreachable
    }
  }
}
