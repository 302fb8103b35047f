package dev.swarm.node.adopt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.DurableFiles;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * Stores an adoption's progress in {@code adoption.json}. The file is outside the node's swarm
 * state, so that it outlives a leave, as Docker's set-aside directory does. Failures are thrown as
 * {@link SwarmException}. Thread-safe.
 */
final class AdoptionJournal {
  private final Path file;
  private boolean loaded;
  private boolean literalAddresses;
  private Optional<JournalEntry> current = Optional.empty();

  AdoptionJournal(Path dataDir) {
    file = dataDir.resolve("adoption.json");
  }

  synchronized Optional<JournalEntry> read() {
    if (!loaded) {
      try {
        Optional<JsonNode> json =
            Files.exists(file)
                ? Optional.of(new ObjectMapper().readTree(Files.readAllBytes(file)))
                : Optional.empty();
        current = json.map(AdoptionJournal::decode);
        literalAddresses = json.filter(stored -> !stored.has("follows_addresses")).isPresent();
      } catch (IOException | IllegalArgumentException | DateTimeException e) {
        throw failure("read", e);
      }
      loaded = true;
    }
    return current;
  }

  /** Whether the entry is from a release that recorded each adopted address as a literal. */
  synchronized boolean hasLiteralAddresses() {
    return read().isPresent() && literalAddresses;
  }

  synchronized void write(JournalEntry entry) {
    loaded = false; // after a failure, the file may have either content
    try {
      DurableFiles.replace(file, encode(entry));
    } catch (IOException e) {
      throw failure("write", e);
    }
    current = Optional.of(entry);
    literalAddresses = false;
    loaded = true;
  }

  /** Changes the entry only if it is at step {@code expected}. */
  synchronized void update(JournalEntry.Step expected, UnaryOperator<JournalEntry> change) {
    read().filter(entry -> entry.step() == expected).map(change).ifPresent(this::write);
  }

  synchronized void delete() {
    loaded = false;
    try {
      Files.deleteIfExists(file);
      DurableFiles.force(file.resolveSibling("."));
    } catch (IOException e) {
      throw failure("delete", e);
    }
  }

  private SwarmException failure(String operation, Exception cause) {
    return new SwarmException(
        "cannot %s the adoption journal %s: %s".formatted(operation, file, Reason.of(cause)),
        cause);
  }

  private static byte[] encode(JournalEntry entry) throws IOException {
    ObjectMapper mapper = new ObjectMapper();
    AdoptionStatus.Source source = entry.source();
    ObjectNode json =
        mapper
            .createObjectNode()
            .put("step", entry.step().name())
            .put("from", source.from().toString())
            .put("role", source.role().name())
            .put("cluster_id", source.clusterId())
            .put("node_id", source.nodeId())
            .put("address", source.address())
            .put("started_at", source.startedAt().toString())
            .put("follows_addresses", true)
            .put("grace", entry.grace().toString());
    entry.awaited().forEach(json.putArray("awaited")::add);
    return mapper.writerWithDefaultPrettyPrinter().writeValueAsBytes(json);
  }

  private static JournalEntry decode(JsonNode json) {
    Path from = Path.of(json.required("from").asText());
    if (!from.isAbsolute()) {
      throw new IllegalArgumentException("the path of Docker's directory is not absolute");
    }
    return new JournalEntry(
        JournalEntry.Step.valueOf(json.required("step").asText()),
        new AdoptionStatus.Source(
            from,
            new SetAsideDirectory(from).path(),
            NodeRole.valueOf(json.required("role").asText()),
            json.required("cluster_id").asText(),
            json.required("node_id").asText(),
            json.required("address").asText(),
            Instant.parse(json.required("started_at").asText())),
        json.required("awaited").valueStream().map(JsonNode::asText).toList(),
        Duration.parse(json.required("grace").asText()));
  }
}
