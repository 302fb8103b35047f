package dev.swarm.cli.e2e.stories;

import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A program that measures TCP round-trip time by sending one byte to several {@link
 * AddressEchoServer}s in turn. Prints each server's median in microseconds.
 */
final class RoundTripTimer {
  private static final int WARM = 5_000;

  private RoundTripTimer() {}

  /**
   * @param arguments the servers, as {@code address:port}
   */
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) throws IOException {
    List<Socket> sockets = new ArrayList<>();
    for (String server : arguments) {
      String[] parts = server.split(":", -1);
      Socket socket = new Socket(parts[0], Integer.parseInt(parts[1]));
      socket.setTcpNoDelay(true);
      InputStream in = socket.getInputStream();
      while (in.read() != '\n') {
        // skip the greeting line
      }
      sockets.add(socket);
    }
    long[][] nanos = new long[sockets.size()][WARM];
    for (int round = 0; round < 2 * WARM; round++) {
      for (int i = 0; i < sockets.size(); i++) {
        long start = System.nanoTime();
        sockets.get(i).getOutputStream().write(1);
        if (sockets.get(i).getInputStream().read() != 1) {
          throw new IOException("it did not come back");
        }
        nanos[i][round % WARM] = System.nanoTime() - start;
      }
    }
    for (long[] each : nanos) {
      Arrays.sort(each);
      System.out.println(each[WARM / 2] / 1_000);
    }
  }
}
