package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Runs the real Caddy with the generated config, in a network namespace. */
final class RealCaddy {
  private static final String START =
      """
      openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=test \\
        -addext subjectAltName=DNS:a.test,DNS:www.a.test,DNS:b.test,DNS:*.a.test -keyout key -out chain
      cat chain key >site.pem
      ip link set lo up
      ip route add local 10.0.0.0/8 dev lo
      ip route add local 250.0.0.0/8 dev lo
      # More threads than cores make races likely.
      exec env -i GOMAXPROCS=16 HOME=$PWD $(which caddy) run --config config.json --envfile=hashes
      """;

  private final Path directory;
  private final List<Process> processes = new ArrayList<>();
  private Optional<Process> caddy = Optional.empty();

  RealCaddy(Path directory) {
    this.directory = directory;
  }

  /** Skips the test unless it can use these programs in a network namespace. */
  static void assumePrograms(String names) throws IOException {
    String script = "unshare -n which " + names + " && echo found";
    assumeTrue(
        output(new ProcessBuilder("sh", "-c", script).redirectErrorStream(true).start())
            .endsWith("found"),
        "needs root and these programs: " + names);
  }

  /** Starts the fixture's proxy. {@code backends} are more of Caddy's servers, as JSON. */
  void start(RouteOptionFixture swarm, String... backends) throws IOException {
    ObjectMapper json = new ObjectMapper();
    JsonNode config = json.readTree(swarm.config().replaceAll("/run/secrets/[\\w.]+", "site.pem"));
    config.withObject("/storage").put("root", directory.toString());
    config.withObject("/apps/http").put("shutdown_delay", "2m");
    ObjectNode servers = config.withObject("/apps/http/servers");
    for (String backend : backends) {
      servers.set("backend" + servers.size(), json.readTree(backend));
    }
    Files.writeString(directory.resolve("config.json"), config.toString());
    Files.writeString(directory.resolve("hashes"), swarm.hashes());
    caddy = Optional.of(launch(List.of("unshare", "-n", "sh", "-ec", START)));
    StringBuilder output = new StringBuilder();
    while (output.indexOf("serving initial configuration") < 0) {
      String line = log().readLine();
      assertNotNull(line, output::toString);
      output.append(line).append('\n');
    }
  }

  BufferedReader log() {
    return caddy.orElseThrow().inputReader(StandardCharsets.UTF_8);
  }

  /** Keeps a full pipe from blocking Caddy. */
  void discardLog() {
    Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            log().transferTo(Writer.nullWriter());
          } catch (IOException expected) {
            // Caddy has ended.
          }
        });
  }

  /** Returns curl's output for a URL, whose default scheme is HTTPS. */
  String get(String url, String... flags) throws IOException {
    return output(curl(url, flags));
  }

  Process curl(String url, String... flags) throws IOException {
    List<String> command = new ArrayList<>();
    command.addAll(List.of("curl", "-gks", "-m30", "--path-as-is", "--noproxy", "*"));
    command.addAll(List.of("--connect-to", "::127.0.0.1:", "--proto-default", "https", url));
    command.addAll(List.of(flags));
    return spawn(command.toArray(String[]::new));
  }

  /** Runs a program in Caddy's namespace, and returns its output. */
  String run(String... command) throws IOException {
    return output(spawn(command));
  }

  /** Starts a program in Caddy's namespace. It ends with {@link #stop} at the latest. */
  Process spawn(String... command) throws IOException {
    return launch(
        Stream.concat(
                Stream.of("nsenter", "-n", "-t" + caddy.orElseThrow().pid()), Stream.of(command))
            .toList());
  }

  private Process launch(List<String> command) throws IOException {
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    processes.add(process);
    return process;
  }

  static String output(Process process) throws IOException {
    return new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
  }

  /** Tells Caddy to stop. It serves until the test ends. */
  void beginShutdown() {
    caddy.orElseThrow().toHandle().destroy();
  }

  void stop() {
    processes.forEach(process -> process.destroyForcibly().onExit().join());
  }
}
