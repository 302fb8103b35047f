package dev.swarm.manager.adopt;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import dev.swarm.testing.DockerLogWriter;
import dev.swarm.testing.DockerStateBuilder;
import docker.storage.v1.StoreAction;
import docker.storage.v1.StoreTransaction;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SecretSpec;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.function.Executable;

/** Shared states, file edits and assertions for the tests of this package. */
final class Fixtures {
  static final String ADDRESS = "192.0.2.1:2377";
  static final DockerState ONE_MANAGER = new DockerStateBuilder(ADDRESS).build();

  private Fixtures() {}

  static Secret secret(String id, String data) {
    return Secret.newBuilder()
        .setId(id)
        .setSpec(SecretSpec.newBuilder().setData(ByteString.copyFromUtf8(data)))
        .build();
  }

  /** Returns a transaction that creates a secret large enough to span several disk sectors. */
  static StoreTransaction secretCreation(String id) {
    return DockerLogWriter.transaction(StoreAction.Kind.CREATE, secret(id, "x".repeat(2000)));
  }

  static DockerState read(Path directory) throws DockerDirectoryException {
    return DockerDirectory.open(directory).readState(Optional.empty());
  }

  static List<String> secretIds(Path directory) throws DockerDirectoryException {
    return read(directory).secrets().stream().map(Secret::getId).toList();
  }

  static void overwrite(Path file, long position, byte[] bytes) throws IOException {
    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
      out.seek(position);
      out.write(bytes);
    }
  }

  static void resize(Path file, long size) throws IOException {
    try (var out = new RandomAccessFile(file.toFile(), "rw")) {
      out.setLength(size);
    }
  }

  static void assertFails(Reason reason, String text, Executable action) {
    var failure = assertThrows(DockerDirectoryException.class, action);
    assertEquals(reason, failure.reason(), failure.getMessage());
    assertTrue(failure.getMessage().contains(text), failure.getMessage());
  }
}
