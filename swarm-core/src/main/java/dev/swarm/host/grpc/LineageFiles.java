package dev.swarm.host.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.core.control.node.LogLineage;
import dev.swarm.host.DurableFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** The files in a manager's directory that describe its log's lineage while no manager runs. */
public record LineageFiles(Path manager) {
  /** Returns empty if the node has no log, or its manager has never been ready. */
  public Optional<LogLineage> read() {
    try {
      return LogLineage.parse(Files.readString(file()));
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  /** Omits the sole voter, which changes without a new lineage. */
  public void store(LogLineage lineage) throws IOException {
    var lasting = new LogLineage(lineage.generation(), lineage.forces(), "");
    if (!read().equals(Optional.of(lasting))) {
      DurableFiles.replace(file(), lasting.text().getBytes(UTF_8));
    }
  }

  /** The directory that exists if a successor has replaced the log, which must then be kept. */
  public Path replaced() {
    return manager.resolve("replaced");
  }

  private Path file() {
    return manager.resolve("lineage");
  }
}
