package dev.swarm.cli.e2e.stories;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Rcode;
import org.xbill.DNS.Record;
import org.xbill.DNS.Section;
import org.xbill.DNS.SimpleResolver;
import org.xbill.DNS.Type;

/** A command-line DNS client for tests that prints one line per query. */
final class DnsLookupProgram {
  private static final int REPEATS = 4_000;

  private DnsLookupProgram() {}

  static List<String> program() {
    return program(DnsLookupProgram.class);
  }

  static List<String> program(Class<?> main) {
    String classes =
        Stream.of(DnsLookupProgram.class, Message.class, Logger.class)
            .map(type -> type.getProtectionDomain().getCodeSource().getLocation().getPath())
            .collect(Collectors.joining(File.pathSeparator));
    return List.of(
        System.getProperty("java.home") + "/bin/java",
        "-Xmx64m",
        "-XX:+UseSerialGC",
        "-XX:TieredStopAtLevel=1",
        "-cp",
        classes,
        main.getName());
  }

  /**
   * @param arguments the server, its port, {@code udp} or {@code tcp}, the timeout in ms, then a
   *     record type and a name per query; {@code repeat} before a query sends it thousands of times
   *     and prints the distinct answers
   */
  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) throws IOException {
    SimpleResolver resolver = new SimpleResolver(arguments[0]);
    resolver.setPort(Integer.parseInt(arguments[1]));
    resolver.setIgnoreTruncation(true);
    resolver.setTCP(arguments[2].equals("tcp"));
    resolver.setTimeout(Duration.ofMillis(Long.parseLong(arguments[3])));
    for (int at = 4; at < arguments.length; at += 2) {
      boolean repeated = arguments[at].equals("repeat");
      at += repeated ? 1 : 0;
      Record asked =
          Record.newRecord(
              Name.fromString(arguments[at + 1], Name.root), Type.value(arguments[at]), DClass.IN);
      System.out.println(repeated ? repeat(resolver, asked) : say(resolver, asked));
    }
  }

  private static String say(SimpleResolver resolver, Record asked) {
    try {
      Message answer = resolver.send(Message.newQuery(asked));
      return Rcode.string(answer.getRcode())
          + (answer.getHeader().getFlag(Flags.TC) ? " truncated" : "")
          + answer.getSection(Section.ANSWER).stream()
              .map(Record::rdataToString)
              .sorted()
              .collect(Collectors.joining(" ", " ", ""))
              .stripTrailing();
    } catch (IOException e) {
      return "no answer";
    }
  }

  private static String repeat(SimpleResolver resolver, Record asked) {
    return Stream.generate(() -> say(resolver, asked))
        .limit(REPEATS)
        .distinct()
        .collect(Collectors.joining(", "));
  }
}
