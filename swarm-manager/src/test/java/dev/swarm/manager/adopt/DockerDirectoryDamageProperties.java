package dev.swarm.manager.adopt;

import static dev.swarm.manager.adopt.Fixtures.ADDRESS;
import static dev.swarm.manager.adopt.Fixtures.secret;
import static dev.swarm.testing.DockerLogWriter.transaction;
import static docker.storage.v1.StoreAction.Kind.CREATE;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.google.common.io.MoreFiles;
import com.google.common.io.RecursiveDeleteOption;
import dev.swarm.core.loop.adopt.DockerState;
import dev.swarm.manager.adopt.DockerDirectoryException.Reason;
import dev.swarm.testing.DockerDirectoryWriter;
import dev.swarm.testing.DockerLogWriter;
import dev.swarm.testing.DockerStateBuilder;
import docker.swarmkit.v1.Secret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.lifecycle.AfterProperty;

/**
 * Damages an autolocked directory with a snapshot, three segments, a replaced entry and an
 * uncommitted tail. The reader must fail with its own exception or return a correct state.
 */
class DockerDirectoryDamageProperties {
  private final DockerStateBuilder swarm = new DockerStateBuilder(ADDRESS).autolock();
  private final List<Path> files = new ArrayList<>();

  /** The index of the last entry, by the end of each record in the last segment. */
  private final NavigableMap<Long, Long> lastIndexAt = new TreeMap<>();

  private final Path dir;
  private final Path tail;
  private final DockerState intact;

  DockerDirectoryDamageProperties() throws IOException, DockerDirectoryException {
    dir = Files.createTempDirectory("docker-swarm");
    try (var log = DockerDirectoryWriter.of(swarm.build()).writeAndKeepOpen(dir)) {
      log.cut();
      appendSecret(log, 700);
      files.add(log.snapshot(DockerDirectoryWriter.snapshotOf(swarm.build())));
      log.append(transaction(CREATE, secret("replaced", "")));
      log.newTermAfter(log.lastIndex() - 1);
      appendSecret(log, 300);
      log.cut();
      lastIndexAt.put(log.position(), log.lastIndex());
      for (int size : new int[] {1500, 0, 40, 600, 3}) {
        log.commit();
        lastIndexAt.put(log.position(), log.lastIndex());
        appendSecret(log, size);
        lastIndexAt.put(log.position(), log.lastIndex());
      }
      Files.delete(log.segments().getFirst());
      files.addAll(log.segments().subList(1, 3));
      tail = log.segments().getLast();
      Fixtures.resize(tail, log.position() + 1024);
    }
    for (String name : List.of("swarm-node.key", "swarm-node.crt")) {
      files.add(dir.resolve("certificates").resolve(name));
    }
    files.add(dir.resolve("state.json"));
    files.add(dir.resolve("docker-state.json"));
    intact = DockerDirectory.open(dir).readState(Optional.of(swarm.unlockKey()));
    assertEquals(swarm.build().secrets(), intact.secrets());
  }

  @AfterProperty
  void deleteDirectory() throws IOException {
    MoreFiles.deleteRecursively(dir, RecursiveDeleteOption.ALLOW_INSECURE);
  }

  @Property(tries = 500, shrinking = ShrinkingMode.OFF)
  void corruptedBytesNeverChangeTheState(@ForAll Random random) throws IOException {
    Path file = files.get(random.nextInt(files.size()));
    readAfter(
            file,
            bytes -> {
              int from = random.nextInt(bytes.length);
              int to = Math.min(bytes.length, from + (1 << random.nextInt(7)));
              for (int at = from; at < to; at++) {
                bytes[at] ^= (byte) random.nextInt(1, 256);
              }
              return bytes;
            })
        .ifPresent(state -> assertEquals(intact, state));
  }

  /** The checksum covers neither the length word nor the record's own fields. */
  @Example
  void flippedBitsInTheHeadersOfTheLastFramesNeverChangeTheState() throws IOException {
    for (long frame : lastIndexAt.descendingKeySet().stream().limit(3).toList()) {
      for (int bit = 0; bit < 18 * Byte.SIZE; bit++) {
        int at = (int) frame + bit / Byte.SIZE;
        int mask = 1 << (bit % Byte.SIZE);
        readAfter(
                tail,
                bytes -> {
                  bytes[at] ^= (byte) mask;
                  return bytes;
                })
            .ifPresent(state -> assertEquals(intact, state, "byte " + at + ", mask " + mask));
      }
    }
  }

  @Property(tries = 300, shrinking = ShrinkingMode.OFF)
  void truncationLosesEntriesOnlyAtTheEndOfARecordInTheLastSegment(@ForAll Random random)
      throws IOException {
    Path file = files.get(random.nextInt(files.size()));
    int size = random.nextInt((int) Files.size(file));
    Optional<DockerState> state = readAfter(file, bytes -> Arrays.copyOf(bytes, size));

    if (file.equals(tail) && state.isPresent() && size < lastIndexAt.lastKey()) {
      long end = lastIndexAt.floorKey((long) size);
      byte[] kept = Arrays.copyOfRange(Files.readAllBytes(tail), (int) end, size);
      assertEquals(-1, Arrays.mismatch(kept, new byte[kept.length]), "part of a record was lost");
      assertPrefix(end, state.get());
    } else {
      state.ifPresent(read -> assertEquals(intact, read));
    }
  }

  @Example
  void powerLossAtAnySectorKeepsExactlyTheWholeEntries() throws IOException {
    for (int sector = 512; sector < Files.size(tail); sector += 512) {
      int from = sector;
      DockerState state =
          readAfter(tail, bytes -> Arrays.copyOf(Arrays.copyOf(bytes, from), bytes.length))
              .orElseThrow();
      assertPrefix(from, state);
    }
  }

  @Property(tries = 100, shrinking = ShrinkingMode.OFF)
  void zeroedSectorBeforeTheLastRecordNeverChangesTheState(@ForAll Random random)
      throws IOException {
    Path file = files.get(random.nextInt(3));
    long end = file.equals(tail) ? lastIndexAt.lowerKey(lastIndexAt.lastKey()) : Files.size(file);
    int from = random.nextInt(Math.max(1, (int) end / 512)) * 512;
    readAfter(
            file,
            bytes -> {
              Arrays.fill(bytes, from, Math.min(bytes.length, from + 512), (byte) 0);
              return bytes;
            })
        .ifPresent(state -> assertEquals(intact, state));
  }

  private void assertPrefix(long position, DockerState state) {
    long lastIndex = lastIndexAt.floorEntry(position).getValue();
    assertEquals(lastIndex, state.lastIndex());
    assertEquals(
        intact.secrets().stream().filter(s -> Long.parseLong(s.getId()) <= lastIndex).toList(),
        state.secrets());
  }

  private void appendSecret(DockerLogWriter log, int size) throws IOException {
    Secret secret = secret(String.valueOf(log.lastIndex() + 1), "x".repeat(size));
    swarm.put(secret);
    log.append(transaction(CREATE, secret));
  }

  /** Reads the directory while one file is damaged. Returns nothing if the reader rejects it. */
  private Optional<DockerState> readAfter(Path file, UnaryOperator<byte[]> damage)
      throws IOException {
    byte[] original = Files.readAllBytes(file);
    replace(file, damage.apply(original.clone()));
    try {
      return Optional.of(DockerDirectory.open(dir).readState(Optional.of(swarm.unlockKey())));
    } catch (DockerDirectoryException e) {
      assertNotEquals(Reason.UNREADABLE, e.reason(), e.getMessage());
      assertFalse(e.getMessage().contains(swarm.unlockKey()), e.getMessage());
      return Optional.empty();
    } finally {
      replace(file, original);
    }
  }

  /** Does not truncate to zero first, which makes ext4 flush the file. */
  private static void replace(Path file, byte[] content) throws IOException {
    Fixtures.overwrite(file, 0, content);
    Fixtures.resize(file, content.length);
  }
}
