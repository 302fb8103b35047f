package dev.swarm.cli.e2e.differential;

import dev.swarm.cli.e2e.lab.ExternalCommands;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * Creates and changes a project's directory, which is a link to the current release. The Git
 * repository is above the releases, so that no container sees it.
 */
final class ProjectFiles {
  private static final String COMMIT =
      """
      git init -q --template= ..
      git add -A ..
      git -c user.name=Test -c user.email=test@example.com commit -q --allow-empty -m Release
      """;

  private ProjectFiles() {}

  /** Creates the first release. A name that ends in a slash is an empty directory. */
  static void create(Path link, Map<String, String> files) throws IOException {
    Path release = Files.createDirectories(link.resolveSibling("releases/1"));
    Files.createSymbolicLink(link, release);
    for (Map.Entry<String, String> file : files.entrySet()) {
      if (file.getKey().endsWith("/")) {
        Files.createDirectory(release.resolve(file.getKey()));
      } else {
        write(release.resolve(file.getKey()), file.getValue());
      }
    }
    shell(link, COMMIT);
  }

  /** Writes in place, so that a mount of the single file shows the change. */
  static void write(Path file, String text) {
    try {
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void nextRelease(Path link) throws IOException {
    Path old = link.toRealPath();
    Path next = Files.move(old, old.resolveSibling(old.getFileName() + "1"));
    Files.delete(link);
    Files.createSymbolicLink(link, next);
    shell(link, COMMIT);
  }

  /** Commits the project, and returns its directory in a fresh clone. */
  static Path cloneOf(Path link, String name) throws IOException {
    shell(link, COMMIT + "git clone -q --template= .. ../../%s/releases".formatted(name));
    Path release = link.resolveSibling(name + "/releases").resolve(link.toRealPath().getFileName());
    // Git omits empty directories, which a read-only mount would show.
    shell(link, "find code conf -type d -exec env -C '%s' mkdir -p {} +".formatted(release));
    return Files.createSymbolicLink(link.resolveSibling(name).resolve(link.getFileName()), release);
  }

  private static void shell(Path directory, String script) {
    ExternalCommands.run(
            List.of(
                "env",
                "-C",
                directory.toString(),
                "GIT_CONFIG_GLOBAL=/dev/null",
                "sh",
                "-ec",
                script))
        .ok();
  }
}
