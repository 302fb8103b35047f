package dev.swarm.worker.network.dns;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This host's dockerd process. The Engine API does not report all of the engine's settings, so they
 * are read from the process's command line and configuration file.
 *
 * @param directory the process's directory under /proc
 * @param startTime in clock ticks since boot; distinguishes processes with the same PID
 */
public record DockerdProcess(Path directory, long startTime) {
  private static final Logger LOG = LoggerFactory.getLogger(DockerdProcess.class);
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String COMMAND = " (dockerd) ";
  private static final int START_TIME_FIELD = 19; // counted from the field after the command
  private static final String DEFAULT_CONFIG = "/etc/docker/daemon.json";

  /**
   * The namespaces that dockerd must share with the daemon. This excludes rootless and nested
   * engines.
   */
  private static final List<String> NAMESPACES = List.of("ns/net", "ns/pid", "ns/user");

  /** Returns the oldest dockerd that has the same user and namespaces as this process. */
  public static Optional<DockerdProcess> find(Path proc) {
    Path self = proc.resolve("self");
    try (Stream<Path> entries = Files.list(proc)) {
      return entries
          .filter(entry -> Character.isDigit(entry.getFileName().toString().charAt(0)))
          .flatMap(entry -> at(entry).stream())
          .filter(process -> process.isPeerOf(self))
          .min(Comparator.comparingLong(DockerdProcess::startTime));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  private static Optional<DockerdProcess> at(Path directory) {
    try {
      String stat = Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1);
      if (!stat.startsWith(COMMAND, stat.indexOf(' '))) {
        return Optional.empty();
      }
      String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
      return Optional.of(new DockerdProcess(directory, Long.parseLong(fields[START_TIME_FIELD])));
    } catch (IOException exited) {
      return Optional.empty();
    }
  }

  /**
   * Whether this process has the daemon's user and namespaces. Any user can name a process dockerd.
   */
  private boolean isPeerOf(Path self) {
    try {
      for (String namespace : NAMESPACES) {
        if (Files.isSymbolicLink(self.resolve(namespace))
            && !Files.readSymbolicLink(self.resolve(namespace))
                .equals(Files.readSymbolicLink(directory.resolve(namespace)))) {
          return false;
        }
      }
      return userIds(directory).equals(userIds(self));
    } catch (IOException exited) {
      return false;
    }
  }

  private static List<String> userIds(Path process) throws IOException {
    return Files.readAllLines(process.resolve("status"), StandardCharsets.ISO_8859_1).stream()
        .filter(line -> line.startsWith("Uid:"))
        .toList();
  }

  boolean isRunning() {
    return at(directory).filter(this::equals).isPresent();
  }

  /** Resolves a path in the engine's mount namespace, which may differ from the daemon's. */
  public Path file(String path) {
    return path.startsWith("/")
        ? directory.resolve("root" + path)
        : directory.resolve("cwd").resolve(path);
  }

  /**
   * Reads dockerd's DNS settings from its flags and daemon.json; dockerd forbids setting one in
   * both.
   */
  DnsSettings dnsSettings() throws IOException {
    List<String> arguments = arguments();
    JsonNode config = config(arguments);
    List<String> servers = new ArrayList<>();
    values(arguments, "--dns").forEach(list -> servers.addAll(List.of(list.split(","))));
    config.path("dns").forEach(server -> servers.add(server.asText()));
    List<String> options = values(arguments, "--dns-opt");
    config.path("dns-opts").forEach(option -> options.add(option.asText()));
    return DnsSettings.of(servers, options);
  }

  /** Returns a setting, such as {@code data-root}, from dockerd's flags or daemon.json. */
  public Optional<String> setting(String name) {
    try {
      List<String> arguments = arguments();
      return values(arguments, "--" + name).reversed().stream()
          .findFirst()
          .or(() -> Optional.ofNullable(config(arguments).path(name).textValue()));
    } catch (IOException exited) {
      return Optional.empty();
    }
  }

  private List<String> arguments() throws IOException {
    byte[] commandLine = Files.readAllBytes(directory.resolve("cmdline"));
    return List.of(new String(commandLine, StandardCharsets.UTF_8).split("\0"));
  }

  private JsonNode config(List<String> arguments) {
    List<String> files = values(arguments, "--config-file");
    String path = files.isEmpty() ? DEFAULT_CONFIG : files.getLast();
    try {
      return JSON.readTree(Files.readAllBytes(file(path)));
    } catch (NoSuchFileException e) {
      return JSON.missingNode();
    } catch (IOException e) {
      // The exception's message can quote the file, which can hold proxy passwords.
      LOG.warn(
          "cannot read Docker Engine's DNS settings from {} ({}); containers on overlay networks"
              + " use the host's settings",
          path,
          e.getClass().getSimpleName());
      return JSON.missingNode();
    }
  }

  private static List<String> values(List<String> arguments, String flag) {
    List<String> values = new ArrayList<>();
    for (int i = 1; i < arguments.size(); i++) {
      if (arguments.get(i - 1).equals(flag)) {
        values.add(arguments.get(i));
      } else if (arguments.get(i).startsWith(flag + "=")) {
        values.add(arguments.get(i).substring(flag.length() + 1));
      }
    }
    return values;
  }
}
