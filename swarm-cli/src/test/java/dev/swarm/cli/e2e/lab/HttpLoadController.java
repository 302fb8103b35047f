package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Starts and controls a {@link HttpLoadGenerator} process, which sends continuous HTTP requests
 * from a host.
 */
public final class HttpLoadController implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** Numbers the log files, since one host may run several generators. */
  private static final AtomicInteger COUNT = new AtomicInteger();

  private final Path log;
  private final Process process;
  private int marks;
  private int forgiven;

  public record RequestTotals(int served, int failed) {}

  public HttpLoadController(Host clients) {
    this(clients, List.of());
  }

  /**
   * @param before a command prefix, for example to enter a container's network namespace
   */
  public HttpLoadController(Host clients, List<String> before) {
    log = clients.log("load" + COUNT.incrementAndGet());
    Path classes =
        Path.of(
            HttpLoadGenerator.class.getProtectionDomain().getCodeSource().getLocation().getPath());
    String java = Path.of(System.getProperty("java.home"), "bin/java").toString();
    List<String> words = new ArrayList<>(before);
    words.addAll(List.of(java, "-Xmx64m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1"));
    words.addAll(List.of("-cp", classes.toString(), HttpLoadGenerator.class.getName()));
    process = clients.start(words, Map.of(), log);
  }

  /**
   * Sets the servers that receive requests, in round-robin order.
   *
   * @param servers entries of the form {@code address:port}
   */
  public void to(List<String> servers) throws IOException {
    send("to " + String.join(" ", servers));
  }

  /** Sets the pause between two requests of each client, which limits the CPU that a test uses. */
  public void pause(Duration betweenRequests) throws IOException {
    send("pause " + betweenRequests.toMillis());
  }

  private synchronized void send(String line) throws IOException {
    OutputStream to = process.getOutputStream();
    to.write((line + "\n").getBytes(StandardCharsets.UTF_8));
    to.flush();
  }

  /**
   * Returns how often each page was served since the last count. Asserts that no request failed.
   */
  public Map<String, Integer> served() throws IOException {
    String line = mark("mark");
    List<String> lines = Files.readAllLines(log);
    assertEquals(
        List.of(),
        lines.stream().skip(forgiven).filter(l -> l.startsWith("FAILED")).limit(9).toList());
    assertEquals(0, failed(line));
    return pages(line);
  }

  /** Returns the totals since the last count, and tolerates failed requests. */
  public RequestTotals tally() throws IOException {
    String line = mark("mark");
    forgiven = Files.readAllLines(log).size();
    return new RequestTotals(
        pages(line).values().stream().mapToInt(Integer::intValue).sum(), failed(line));
  }

  /**
   * Ignores the failures of all requests that have started so far. A request that hangs during a
   * fault times out long after the fault has ended, so this waits for the requests in progress.
   */
  public void ignoreFailuresSoFar() throws IOException {
    mark("settle");
    tally();
  }

  private static int failed(String line) {
    return Integer.parseInt(line.replaceFirst(".*failed=(\\d+) .*", "$1"));
  }

  private static Map<String, Integer> pages(String line) {
    Map<String, Integer> pages = new TreeMap<>();
    String served = line.substring(line.indexOf('{') + 1, line.lastIndexOf('}'));
    for (String page : served.isEmpty() ? List.<String>of() : List.of(served.split(", ", -1))) {
      String[] pair = page.split("=", 2);
      pages.put(pair[0], Integer.parseInt(pair[1]));
    }
    return pages;
  }

  private String mark(String command) throws IOException {
    String begin = "mark " + ++marks + " ";
    send(command + " " + marks);
    Poller.await(begin, LIMIT, () -> Files.readString(log).contains(begin));
    return Files.readAllLines(log).stream()
        .filter(line -> line.startsWith(begin))
        .findFirst()
        .orElseThrow();
  }

  public Map<String, Integer> servedMore() {
    List<Map<String, Integer>> more = new ArrayList<>();
    Poller.await(
        "requests are served",
        LIMIT,
        () -> {
          more.add(served());
          return !more.getLast().isEmpty();
        });
    return more.getLast();
  }

  @Override
  public void close() {
    process.destroy();
  }
}
