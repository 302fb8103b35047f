package dev.swarm.manager.operation.backup;

import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Node;
import dev.swarm.core.operation.backup.BackupHead;
import dev.swarm.core.operation.backup.DamagedBackupException;
import dev.swarm.core.operation.backup.SummedInput;
import dev.swarm.core.operation.backup.SummedOutput;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.manager.raft.storage.SealedInput;
import dev.swarm.manager.raft.storage.SealedOutput;
import dev.swarm.manager.raft.storage.Sealer;
import dev.swarm.manager.raft.storage.UnsealException;
import docker.swarmkit.v1.NodeRole;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;

/**
 * Reads and writes backup files: a header ({@link BackupHead}), the compressed state in encrypted
 * frames, and a SHA-256 checksum. Checking the checksum needs no key. The key decrypts the state
 * and authenticates the header.
 */
public final class BackupFile {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final String FORMAT = "Format";
  private static final String WRONG_KEY =
      "this is not the key of this backup: use the key that was printed when the backup was"
          + " created";

  private BackupFile() {}

  /**
   * Writes a backup of {@code state}, and leaves {@code out} open.
   *
   * @param softwareVersion the software version, for display
   */
  public static void write(
      Snapshot state,
      BackupKey key,
      Instant now,
      String softwareVersion,
      SecureRandom random,
      OutputStream out)
      throws IOException {
    SummedOutput summed = new SummedOutput(out);
    byte[] head = head(state, now, softwareVersion).bytes();
    summed.write(head);
    SealedOutput encrypted = new SealedOutput(summed, new Sealer(key.keys(), random), head);
    GZIPOutputStream zipped = new GZIPOutputStream(encrypted);
    BufferedOutputStream buffered = new BufferedOutputStream(zipped, BUFFER_BYTES);
    ImageWriter.write(state, buffered);
    buffered.flush();
    zipped.finish();
    encrypted.finish();
    summed.finish();
  }

  private static BackupHead head(Snapshot state, Instant now, String softwareVersion) {
    long managers =
        state.nodes().stream().map(Node::role).filter(role -> role == NodeRole.MANAGER).count();
    SequencedMap<String, String> facts = new LinkedHashMap<>();
    facts.put(BackupHead.TAKEN, now.truncatedTo(ChronoUnit.SECONDS).toString());
    facts.put(BackupHead.SWARM, state.cluster().map(Cluster::id).orElse(""));
    facts.put(BackupHead.VERSION, Long.toString(state.index()));
    facts.put(BackupHead.PROGRAM, softwareVersion);
    facts.put(FORMAT, Integer.toString(state.featureLevel()));
    facts.put("Managers", Long.toString(managers));
    facts.put("Workers", Long.toString(state.nodes().size() - managers));
    facts.put("Services", Integer.toString(state.services().size()));
    facts.put("Tasks", Integer.toString(state.tasks().size()));
    facts.put("Networks", Integer.toString(state.networks().size()));
    facts.put("Secrets", Integer.toString(state.secrets().size()));
    facts.put("Configs", Integer.toString(state.configs().size()));
    return new BackupHead(facts);
  }

  /**
   * Reads a complete backup.
   *
   * @throws IOException with a user-facing message if the input is not a backup, is damaged, needs
   *     another key, or is from a newer version
   */
  public static Snapshot read(InputStream in, BackupKey key, SecureRandom random)
      throws IOException {
    InputStream summed = new SummedInput(in);
    BackupHead head = BackupHead.read(summed);
    if (isNewer(head)) {
      drain(summed);
      throw new IOException(
          "this backup was created by a newer version ("
              + head.fact(BackupHead.PROGRAM)
              + "): use that version to restore the backup");
    }
    try {
      return open(summed, head, new Sealer(key.keys(), random));
    } catch (DamagedBackupException e) {
      throw e;
    } catch (UnsealException e) {
      drain(summed);
      throw new IOException(WRONG_KEY, e);
    } catch (IOException | RuntimeException e) {
      drain(summed);
      throw new IOException("the swarm state in this backup cannot be read: " + Reason.of(e), e);
    }
  }

  private static boolean isNewer(BackupHead head) throws DamagedBackupException {
    try {
      return Integer.parseInt(head.fact(FORMAT)) > FeatureLevel.known();
    } catch (NumberFormatException e) {
      throw new DamagedBackupException();
    }
  }

  /**
   * Reads to the end to verify the checksum, so that corruption is reported instead of the errors
   * it causes.
   */
  private static void drain(InputStream summed) throws IOException {
    summed.transferTo(OutputStream.nullOutputStream());
  }

  private static Snapshot open(InputStream summed, BackupHead head, Sealer sealer)
      throws IOException {
    InputStream marked = new BufferedInputStream(summed, BUFFER_BYTES);
    InputStream encrypted = new SealedInput(marked, sealer, head.bytes(), "the backup");
    InputStream state = new BufferedInputStream(new GZIPInputStream(encrypted), BUFFER_BYTES);
    Snapshot read = ImageReader.read(state);
    drain(state); // Only the last frame proves that nothing is missing.
    return read;
  }
}
