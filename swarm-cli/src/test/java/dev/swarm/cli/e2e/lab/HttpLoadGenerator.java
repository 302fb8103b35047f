package dev.swarm.cli.e2e.lab;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/**
 * An HTTP load generator. Several threads request the root page from the servers in round-robin
 * order, without retries. It runs as a separate process on a host and depends only on the JDK.
 *
 * <p>It reads commands from standard input. {@code to <address:port>…} sets the servers. {@code
 * mark <word>} prints the count per page and the failures since the last mark. {@code settle
 * <word>} does the same once the requests in progress have ended. {@code pause <millis>} sets the
 * pause between two requests of a thread.
 */
final class HttpLoadGenerator {
  private static final int THREADS = 4;
  private static final int ANSWER_MILLIS = 10_000;

  private final AtomicInteger turn = new AtomicInteger();
  private final Map<String, Integer> served = new TreeMap<>();
  private volatile List<String> servers = List.of();
  private volatile long pauseMillis = 5;
  private int failed;

  /** One permit per thread, held during each request. */
  private final List<Semaphore> requests =
      Stream.generate(() -> new Semaphore(1, true)).limit(THREADS).toList();

  private HttpLoadGenerator() {}

  public static void main(String[] args) throws IOException {
    HttpLoadGenerator load = new HttpLoadGenerator();
    for (Semaphore request : load.requests) {
      Thread.ofPlatform().daemon().start(() -> load.run(request));
    }
    load.readCommands();
  }

  private void readCommands() throws IOException {
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      List<String> words = List.of(line.split(" ", -1));
      switch (words.getFirst()) {
        case "to" -> servers = words.subList(1, words.size());
        case "pause" -> pauseMillis = Long.parseLong(words.get(1));
        case "mark" -> mark(words.get(1));
        case "settle" -> settle(words.get(1));
        default -> throw new IllegalArgumentException(line);
      }
    }
  }

  private synchronized void mark(String word) {
    print("mark " + word + " failed=" + failed + " served=" + served);
    served.clear();
    failed = 0;
  }

  private void settle(String word) {
    for (Semaphore request : requests) {
      request.acquireUninterruptibly();
      request.release();
    }
    mark(word);
  }

  private void run(Semaphore request) {
    while (true) {
      List<String> now = servers;
      if (!now.isEmpty()) {
        request.acquireUninterruptibly();
        try {
          ask(now.get(Math.floorMod(turn.getAndIncrement(), now.size())));
        } finally {
          request.release();
        }
      }
      pause();
    }
  }

  private void ask(String server) {
    try {
      note(page(server));
    } catch (IOException | RuntimeException e) {
      fail(server, e);
    }
  }

  private synchronized void note(String page) {
    served.merge(page, 1, Integer::sum);
  }

  private synchronized void fail(String server, Exception why) {
    failed++;
    print("FAILED " + server + " of " + servers + ": " + why);
  }

  private static String page(String server) throws IOException {
    int colon = server.lastIndexOf(':');
    try (Socket socket = new Socket()) {
      socket.setSoTimeout(ANSWER_MILLIS);
      socket.connect(
          new InetSocketAddress(
              server.substring(0, colon), Integer.parseInt(server.substring(colon + 1))),
          ANSWER_MILLIS);
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
      String answer = new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
      int end = answer.indexOf("\r\n\r\n");
      if ((!answer.startsWith("HTTP/1.0 200 ") && !answer.startsWith("HTTP/1.1 200 ")) || end < 0) {
        throw new IOException("answered: " + answer);
      }
      return answer.substring(end + 4).strip();
    }
  }

  private void pause() {
    try {
      Thread.sleep(pauseMillis);
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @SuppressWarnings("SystemOut")
  private static void print(String line) {
    System.out.println(line);
  }
}
