package dev.swarm.cli.e2e.cost;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.node.client.SwarmClient;
import java.io.BufferedReader;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** A program on a site's manager that makes {@link JavaCalls} as a remote administrator. */
final class JavaCaller implements Closeable {
  private static final String DONE = "done";
  private static final String REPLY = "reply: ";
  private static final String WARM_UP = "node ls";
  private static final int WARM_UP_CALLS = 100;

  private final Process process;

  JavaCaller(Site site) throws IOException {
    site.run(List.of("user enable", "user create --role=admin --output={dir}/java.pem java"));
    List<String> line = new ArrayList<>(ExternalCommands.java(JavaCaller.class));
    line.set(line.indexOf("-cp") + 1, System.getProperty("java.class.path"));
    line.add(site.directory().toString());
    process =
        new ProcessBuilder(site.manager().inside(line))
            .redirectError(site.manager().log("java").toFile())
            .start();
    for (int call = 0; call < WARM_UP_CALLS; call++) {
      call(WARM_UP);
    }
  }

  CpuClock clock() {
    return new CpuClock(process.children().map(ProcessHandle::pid).toList());
  }

  void call(String command) {
    try {
      process.outputWriter().append(command).append('\n').flush();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    assertEquals(
        REPLY + DONE,
        process
            .inputReader()
            .lines()
            .filter(line -> line.startsWith(REPLY))
            .findFirst()
            .orElse(""));
  }

  /** Ends the program's input, and with it the program. */
  @Override
  public void close() throws IOException {
    process.outputWriter().close();
  }

  @SuppressWarnings("SystemOut")
  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    var commands = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (SwarmClient swarm = SwarmClient.connect(directory.resolve("java.pem"))) {
      for (String command = commands.readLine(); command != null; command = commands.readLine()) {
        try {
          Objects.requireNonNull(JavaCalls.BY_COMMAND.get(command)).make(swarm, directory);
          System.out.println(REPLY + DONE);
        } catch (IOException | RuntimeException e) {
          System.out.println(REPLY + e);
        }
      }
    }
  }
}
