package dev.swarm.cli.e2e.stories;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.e2e.lab.DaemonProcess;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.NeedsDockerCompose;
import dev.swarm.core.base.text.DurationParser;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.testing.ComposeFixture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;

/**
 * Compares {@code swarm compose config} with Docker Compose. {@code -Dcompose.projects=DIR}
 * compares the projects in that directory instead of the test's own.
 */
@NeedsDockerCompose
final class ComposeConfigIT {
  /** The defaults and inputs that only one of the programs prints. */
  private static final Pattern DEFAULT =
      Pattern.compile(
          "/services/[^/]+/(label_file/.*|build/dockerfile=Dockerfile|depends_on/[^/]+/(required|restart)=true|ports/\\d+/(mode=ingress|protocol=tcp)|(volumes/\\d+/(bind|volume)|deploy/placement|build/args/.*)=null)");

  @TempDir Path scratch;

  static List<Path> projects() throws IOException {
    try (Stream<Path> all =
        Files.list(
            Path.of(
                System.getProperty("compose.projects", "src/test/resources/compose-projects")))) {
      return all.sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("projects")
  void printsTheSameValuesAsDockerCompose(Path source) throws IOException {
    Path project =
        Files.isDirectory(source)
            ? source
            : ComposeFixture.write(scratch.resolve("_My Project"), Files.readString(source));
    Set<String> docker = values(project, "docker-compose");
    Set<String> swarm = values(project, DaemonProcess.program().toString(), "compose");
    assertTrue(docker.size() > 1, docker::toString);
    assertEquals(
        docker.stream().filter(value -> !swarm.contains(value)).toList(),
        swarm.stream().filter(value -> !docker.contains(value)).toList());
  }

  private Set<String> values(Path project, String... program) throws IOException {
    List<String> command =
        new ArrayList<>(
            List.of("env", "-C", project.toString(), "HOME=" + scratch, "SHELL_WINS=shell"));
    command.addAll(List.of(program));
    if (Files.exists(project.resolve("flags"))) {
      command.addAll(List.of(Files.readString(project.resolve("flags")).strip().split(" ", -1)));
    }
    command.add("config");
    Map<String, String> values = new TreeMap<>();
    flatten(
        "",
        new Load(LoadSettings.builder().build()).loadFromString(ExternalCommands.run(command).ok()),
        values);
    // Docker Compose spells out default names and targets.
    values.remove("/networks/default/name", values.get("/name") + "_default");
    for (String path : List.copyOf(values.keySet())) {
      String[] keys = path.split("/", -1);
      if (path.matches("/(networks|volumes|secrets|configs)/.*")) {
        values.putIfAbsent(
            "/" + keys[1] + "/" + keys[2] + "/name", values.get("/name") + "_" + keys[2]);
        values.remove(path, "null");
      } else if (path.matches(".*/secrets/\\d+/source")) {
        values.putIfAbsent(
            path.replaceFirst("source$", "target"), "/run/secrets/" + values.get(path));
      }
    }
    return values.entrySet().stream()
        .map(Object::toString)
        .filter(DEFAULT.asMatchPredicate().negate())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private static void flatten(String path, Object value, Map<String, String> into) {
    if (value instanceof Map<?, ?> map) {
      map.forEach((key, each) -> flatten(path + "/" + key, each, into));
      if (map.isEmpty()) {
        into.put(path, "null");
      }
    } else if (value instanceof List<?> list) {
      for (int i = 0; i < list.size(); i++) {
        flatten(path + "/" + i, list.get(i), into);
      }
    } else {
      into.put(path, inOneUnit(path.replaceFirst("/\\d+$", ""), String.valueOf(value)));
    }
  }

  private static String inOneUnit(String path, String text) {
    return switch (path.substring(path.lastIndexOf('/') + 1)) {
      case "interval", "timeout", "start_period" -> Long.toString(DurationParser.parseNanos(text));
      case "memory", "mem_limit" -> Long.toString(NumberParser.bytes(text));
      case "extra_hosts" -> text.replace('=', ':');
      default -> text;
    };
  }
}
