package dev.swarm.manager.operation.backup;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Secret;
import dev.swarm.core.operation.backup.BackupHead;
import dev.swarm.core.operation.backup.DamagedBackupException;
import dev.swarm.core.operation.backup.SummedInput;
import dev.swarm.core.operation.backup.SummedOutput;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.manager.RandomIds;
import dev.swarm.manager.ca.ClusterBootstrap;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.SecretSpec;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;

class BackupFileProperties {
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final Instant NOW = Instant.parse("2026-01-02T03:04:05Z");
  private static final String SECRET = "a word that nobody may read";
  private static final BackupKey KEY = BackupKey.create(RANDOM);
  private static final Snapshot STATE = state();
  private static final byte[] FILE = file(STATE, KEY);

  private static Snapshot state() {
    ClusterBootstrap bootstrap =
        ClusterBootstrap.create(
            ClusterBootstrap.defaultSpec(),
            NodeSpec.Availability.ACTIVE,
            new RandomIds(RANDOM),
            RANDOM,
            NOW);
    List<Change> changes = new ArrayList<>(bootstrap.changes());
    for (int i = 0; i < 200; i++) {
      SecretSpec.Builder spec = SecretSpec.newBuilder().setData(ByteString.copyFromUtf8(SECRET));
      byte[] noise = new byte[600]; // so that the state fills more than a frame
      RANDOM.nextBytes(noise);
      spec.getAnnotationsBuilder()
          .setName("s" + i)
          .putLabels("noise", Base64.getEncoder().encodeToString(noise));
      changes.add(
          new Change.PutSecret(
              new Secret(
                  "s" + i,
                  Meta.NONE,
                  docker.swarmkit.v1.Secret.newBuilder().setId("s" + i).setSpec(spec).build())));
    }
    return Snapshot.EMPTY.apply(7, NOW, changes).snapshot();
  }

  private static byte[] file(Snapshot state, BackupKey key) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      BackupFile.write(state, key, NOW, "1.2.3", RANDOM, out);
    } catch (IOException e) {
      throw new AssertionError(e);
    }
    return out.toByteArray();
  }

  private static byte[] image(Snapshot state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ImageWriter.write(state, out);
    return out.toByteArray();
  }

  private static Snapshot read(byte[] file, BackupKey key) throws IOException {
    return BackupFile.read(new ByteArrayInputStream(file), key, RANDOM);
  }

  private static BackupHead inspect(byte[] file) throws IOException {
    InputStream in = new SummedInput(new ByteArrayInputStream(file));
    BackupHead head = BackupHead.read(in);
    in.transferTo(OutputStream.nullOutputStream());
    return head;
  }

  @Example
  void backupRoundTripsStateAndHeader() throws IOException {
    assertArrayEquals(image(STATE), image(read(FILE, BackupKey.parse(KEY.text()))));
    BackupHead head = inspect(FILE);
    assertEquals("7", head.fact(BackupHead.VERSION));
    assertEquals("1.2.3", head.fact(BackupHead.PROGRAM));
    assertEquals("2026-01-02T03:04:05Z", head.fact(BackupHead.TAKEN));
    assertEquals("200", head.fact("Secrets"));
    assertFalse(new String(FILE, StandardCharsets.ISO_8859_1).contains(SECRET));
  }

  @Property(tries = 500)
  void anyFlippedBitIsDetected(
      @ForAll @IntRange(max = 1 << 30) int place, @ForAll @IntRange(max = 7) int bit) {
    byte[] changed = FILE.clone();
    changed[place % changed.length] ^= (byte) (1 << bit);
    assertThrows(IOException.class, () -> read(changed, KEY));
    assertThrows(IOException.class, () -> inspect(changed));
  }

  @Property(tries = 200)
  void truncatedBackupIsRejected(@ForAll @IntRange(max = 1 << 30) int length) {
    byte[] cut = Arrays.copyOf(FILE, length % FILE.length);
    assertThrows(IOException.class, () -> read(cut, KEY));
    assertThrows(IOException.class, () -> inspect(cut));
  }

  @Example
  void damageAndWrongKeyGiveDifferentErrors() {
    byte[] changed = FILE.clone();
    changed[changed.length / 2] ^= 1;
    assertThrows(DamagedBackupException.class, () -> read(changed, KEY));
    assertThrows(DamagedBackupException.class, () -> read(changed, BackupKey.create(RANDOM)));
    IOException wrong = assertThrows(IOException.class, () -> read(FILE, BackupKey.create(RANDOM)));
    assertTrue(String.valueOf(wrong.getMessage()).contains("not the key"), wrong::toString);
  }

  /** Recomputing the checksum needs no key, but decryption detects the changed header. */
  @Example
  void forgedHeaderWithValidChecksumIsRejected() throws IOException {
    String text = new String(FILE, StandardCharsets.ISO_8859_1);
    byte[] forged = text.replace("Version: 7", "Version: 8").getBytes(StandardCharsets.ISO_8859_1);
    ByteArrayOutputStream summed = new ByteArrayOutputStream();
    SummedOutput out = new SummedOutput(summed);
    out.write(forged, 0, forged.length - 32);
    out.finish();
    assertEquals("8", inspect(summed.toByteArray()).fact(BackupHead.VERSION));
    assertThrows(IOException.class, () -> read(summed.toByteArray(), KEY));
  }

  @Example
  void backupFromNewerVersionIsRejectedAsNewer() throws IOException {
    String text = new String(FILE, StandardCharsets.ISO_8859_1);
    byte[] newer =
        text.replaceFirst("Format: \\d", "Format: " + (FeatureLevel.known() + 1))
            .getBytes(StandardCharsets.ISO_8859_1);
    ByteArrayOutputStream summed = new ByteArrayOutputStream();
    SummedOutput out = new SummedOutput(summed);
    out.write(newer, 0, newer.length - 32);
    out.finish();
    IOException refused = assertThrows(IOException.class, () -> read(summed.toByteArray(), KEY));
    assertTrue(String.valueOf(refused.getMessage()).contains("newer version"), refused::toString);
  }

  @Example
  void malformedKeyIsRejectedWithoutEchoingIt() {
    for (String text : List.of("", "hunter2", "SWMBKP-1-abc", "SWMKEY-1-" + "A".repeat(43))) {
      IllegalArgumentException refused =
          assertThrows(IllegalArgumentException.class, () -> BackupKey.parse(text));
      assertTrue(text.isEmpty() || !String.valueOf(refused.getMessage()).contains(text));
    }
  }
}
