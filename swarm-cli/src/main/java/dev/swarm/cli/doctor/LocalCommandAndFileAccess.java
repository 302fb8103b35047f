package dev.swarm.cli.doctor;

import dev.swarm.core.install.doctor.Host;
import dev.swarm.host.exec.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Runs commands and reads files on the local machine for {@code swarm doctor}. Looks for commands
 * only in the standard system directories.
 */
public final class LocalCommandAndFileAccess implements Host {
  private static final List<String> DIRECTORIES =
      List.of("/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin");
  private static final Map<String, String> ENVIRONMENT =
      Map.of("PATH", String.join(":", DIRECTORIES), "LC_ALL", "C");
  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  @Override
  public Optional<Output> run(List<String> command, String input) {
    String name = command.getFirst();
    if (DIRECTORIES.stream().noneMatch(directory -> Files.isExecutable(Path.of(directory, name)))) {
      return Optional.empty();
    }
    try {
      ExternalCommand.Result result =
          new ExternalCommand(name, ENVIRONMENT, TIMEOUT)
              .run(command.subList(1, command.size()), input);
      return Optional.of(new Output(result.exitCode(), result.output()));
    } catch (IOException overLimit) {
      return Optional.of(new Output(-1, ""));
    }
  }

  @Override
  public Optional<String> read(String path) {
    // Files.readString begins with a one-byte read, after which a sysctl file returns nothing more.
    try {
      return Optional.of(String.join("\n", Files.readAllLines(Path.of(path))));
    } catch (IOException unreadable) {
      return Optional.empty();
    }
  }
}
