package dev.swarm.cli.config;

import dev.swarm.core.base.io.Reason;
import dev.swarm.host.TextFileReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The sources of the daemon's options, from lowest to highest precedence: defaults, the
 * configuration file, the files of its {@code .d} directory in name order, the environment and the
 * command line.
 *
 * @param required whether the user named the file, so that it must exist
 * @param flags the options from the command line
 */
public record DaemonConfigSources(
    Path file,
    boolean required,
    Map<String, String> environment,
    Map<DaemonOption, DaemonOptionValue> flags) {
  static final String FILE = "/etc/swarm/daemon.yaml";

  private static final int BYTES_MAX = 1 << 20;
  private static final String YAML = ".yaml";

  /**
   * Selects the configuration file {@code named}, which must exist when read, or the optional
   * {@code /etc/swarm/daemon.yaml} if {@code named} is empty.
   */
  public static DaemonConfigSources of(
      String named, Map<String, String> environment, Map<DaemonOption, DaemonOptionValue> flags) {
    return new DaemonConfigSources(
        Path.of(named.isEmpty() ? FILE : named), !named.isEmpty(), environment, flags);
  }

  /**
   * Reads and merges the configuration files, environment variables and flags.
   *
   * @throws ConfigError with every error that was found
   */
  public DaemonSettings read() throws ConfigError {
    List<String> problems = new ArrayList<>();
    DaemonSettings daemonSettings = read(problems);
    if (!problems.isEmpty()) {
      throw new ConfigError(problems);
    }
    return daemonSettings;
  }

  /**
   * Reads and merges the configuration files, environment variables and flags. Adds errors to
   * {@code problems} instead of throwing.
   */
  public DaemonSettings read(List<String> problems) {
    List<Map<DaemonOption, DaemonOptionValue>> layers = new ArrayList<>();
    try {
      for (Path each : files()) {
        layers.add(DaemonConfigFileParser.read(each.toString(), text(each), problems));
      }
    } catch (IOException e) {
      problems.add(Reason.of(e));
    }
    try {
      layers.add(DaemonSettings.ofEnvironment(environment, problems));
    } catch (UncheckedIOException e) {
      problems.add(Reason.of(e));
    }
    layers.add(flags);
    return DaemonSettings.of(layers);
  }

  private List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>();
    if (required || Files.exists(file)) {
      files.add(file);
    }
    String name = file.toString();
    Path folder =
        Path.of(
            (name.endsWith(YAML) ? name.substring(0, name.length() - YAML.length()) : name) + ".d");
    if (Files.isDirectory(folder)) {
      try (Stream<Path> inside = Files.list(folder)) {
        files.addAll(inside.filter(each -> each.toString().endsWith(YAML)).sorted().toList());
      }
    }
    return files;
  }

  private static String text(Path file) throws IOException {
    if (!Files.isReadable(file) || Files.isDirectory(file)) {
      throw new IOException(file + " does not exist or cannot be read: check --config-file");
    }
    return TextFileReader.read(file, BYTES_MAX);
  }
}
