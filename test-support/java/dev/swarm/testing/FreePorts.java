package dev.swarm.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;

/**
 * Chooses loopback ports for servers that a test starts or restarts later. Nothing holds such a
 * port in between, so each of Maven's test JVMs has its own range, below the ports that the kernel
 * assigns and those in the recorded data of releases.
 */
public final class FreePorts {
  private static final int RANGES = 7;
  private static final int RANGE_SIZE = 1_950;

  /** Maven's JVMs are numbered from 1. All other JVMs share the first range. */
  private static final int FIRST =
      10_000 + Integer.getInteger("test.fork", 0) % RANGES * RANGE_SIZE;

  /** Starts at an offset that depends on the process, for JVMs that share a range. */
  private static int offset = (int) (ProcessHandle.current().pid() * 100 % RANGE_SIZE);

  private FreePorts() {}

  public static synchronized int port() {
    for (int tries = 0; tries < RANGE_SIZE; tries++) {
      offset = (offset + 1) % RANGE_SIZE;
      if (isFree(FIRST + offset)) {
        return FIRST + offset;
      }
    }
    throw new IllegalStateException("no free port among the " + RANGE_SIZE + " from " + FIRST);
  }

  /** Returns {@code 127.0.0.1:PORT}. */
  public static String address() {
    return "127.0.0.1:" + port();
  }

  private static boolean isFree(int port) {
    try (ServerSocket ignored = new ServerSocket(port, 1, InetAddress.ofLiteral("127.0.0.1"))) {
      return true;
    } catch (IOException inUse) {
      return false;
    }
  }
}
