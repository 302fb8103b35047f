package dev.swarm.cli.e2e.stories;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.stream.Collectors;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/**
 * A program that repeatedly resolves a DNS name and connects to an address. For each attempt it
 * prints the start time in epoch microseconds, then {@code name} and the addresses, or {@code call}
 * and the first line of the reply. A dash marks a failure.
 */
final class DnsAndVipPoller {
  private static final int TIMEOUT_MILLIS = 2_000;
  private static final long PAUSE_MILLIS = 10;

  private DnsAndVipPoller() {}

  /**
   * @param arguments the DNS name, the address and the port
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Record question = Record.newRecord(Name.fromString(arguments[0], Name.root), Type.A, DClass.IN);
    InetSocketAddress server = new InetSocketAddress(arguments[1], Integer.parseInt(arguments[2]));
    while (true) {
      Thread.ofVirtual().start(() -> print("name", () -> lookUp(question)));
      Thread.ofVirtual().start(() -> print("call", () -> call(server)));
      Thread.sleep(PAUSE_MILLIS);
    }
  }

  private interface NetworkRequest {
    String ask() throws IOException;
  }

  @SuppressWarnings("SystemOut")
  private static void print(String what, NetworkRequest networkRequest) {
    long start = ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    String received;
    try {
      received = networkRequest.ask();
    } catch (IOException e) {
      received = "-";
    }
    System.out.println(start + " " + what + " " + received);
  }

  private static String lookUp(Record question) throws IOException {
    SimpleResolver resolver = new SimpleResolver("127.0.0.11");
    resolver.setTimeout(Duration.ofMillis(TIMEOUT_MILLIS));
    return resolver.send(Message.newQuery(question)).getSection(Section.ANSWER).stream()
        .map(Record::rdataToString)
        .sorted()
        .collect(Collectors.joining(" "));
  }

  private static String call(InetSocketAddress server) throws IOException {
    try (Socket socket = new Socket()) {
      socket.connect(server, TIMEOUT_MILLIS);
      socket.setSoTimeout(TIMEOUT_MILLIS);
      String line =
          new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
              .readLine();
      return line == null ? "-" : line;
    }
  }
}
