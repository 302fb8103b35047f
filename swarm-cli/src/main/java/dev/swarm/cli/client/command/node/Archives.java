package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.install.setup.Distribution;
import dev.swarm.core.install.setup.HostPlatform;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** The archives that a command may install. All have the same version. */
public final class Archives {
  public static final Flag FLAG =
      Flag.list(
          "archive",
          "file",
          "Swarm's .tar.gz or .deb file to install, one for each CPU type (default: this client's"
              + " installation)");

  private final List<Archive> archives;

  private Archives(List<Archive> archives) {
    this.archives = archives;
  }

  /** Reads and verifies the files of {@link #FLAG}. */
  public static Archives read(ParsedFlags flags) throws IOException {
    return read(flags.values(FLAG.name(), Path::of));
  }

  /** Without files, returns the client's own installation, or nothing for the portable client. */
  public static Archives read(List<Path> files) throws IOException {
    if (files.isEmpty()) {
      return new Archives(Archive.ownInstallation().stream().toList());
    }
    List<Archive> archives = new ArrayList<>();
    for (Path file : files) {
      archives.add(Archive.read(file));
      Distribution first = archives.getFirst().distribution();
      Distribution last = archives.getLast().distribution();
      if (!last.version().equals(first.version())) {
        throw new IOException(
            "%s has version %s, but %s has %s: use archives of one version"
                .formatted(first.name(), first.version(), last.name(), last.version()));
      }
    }
    return new Archives(archives);
  }

  public List<Distribution> distributions() {
    return archives.stream().map(Archive::distribution).toList();
  }

  /** Returns the archive of one of the {@link #distributions}. */
  public Archive get(Distribution distribution) {
    return archives.get(distributions().indexOf(distribution));
  }

  /** Returns the first archive that has one of the formats and runs on the host, or throws. */
  public Archive choose(String host, HostPlatform platform, Set<Distribution.Format> formats)
      throws IOException {
    Optional<Distribution> chosen = Distribution.choose(distributions(), platform, formats);
    if (chosen.isEmpty()) {
      throw new IOException(
          host + ": " + Distribution.explainMismatch(distributions(), platform, formats));
    }
    return get(chosen.get());
  }
}
