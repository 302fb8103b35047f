package dev.swarm.cli.client.command.adopt;

import dev.swarm.cli.connection.Json;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.loop.adopt.ClusterRecord;
import dev.swarm.host.DurableFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** The file in which {@code swarm adopt --cluster} keeps its record, until a finish or revert. */
public record ClusterRecordFile(Path path) {
  static final ClusterRecordFile DEFAULT =
      new ClusterRecordFile(Path.of("/var/lib/swarm-adopt/record.json"));

  /**
   * The file's content.
   *
   * @param sshFlags the values of the SSH flags by name, so that later runs need not repeat them
   */
  public record Content(ClusterRecord adoption, Map<String, List<String>> sshFlags) {}

  Optional<Content> read() throws IOException {
    try {
      Content content = RecordJson.readResponse(Content.class, Json.parse(Files.readString(path)));
      ClusterRecord record = content.adoption();
      if (record.machine(record.coordinator()).isEmpty()
          || !ClusterRecord.STAGES.contains(record.stage())) {
        throw new IOException("it is not the record of an adoption");
      }
      return Optional.of(content);
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw new IOException("cannot read %s: %s".formatted(path, Reason.of(e)), e);
    }
  }

  void write(Content content) throws IOException {
    DurableFiles.createDirectory(Objects.requireNonNull(path.getParent()));
    DurableFiles.replace(
        path, Json.text(RecordJson.write(content)).getBytes(StandardCharsets.UTF_8));
  }

  void delete() throws IOException {
    Files.delete(path);
  }
}
