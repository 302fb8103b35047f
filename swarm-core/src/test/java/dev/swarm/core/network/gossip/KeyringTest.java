package dev.swarm.core.network.gossip;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.network.allocator.BootstrapKeys;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class KeyringTest {
  private static final byte[] WORDS = "words".getBytes(StandardCharsets.US_ASCII);
  private static final byte[] NONCE = new byte[Keyring.NONCE_BYTES];

  private static List<Keyring> rotations() {
    Cluster cluster = new Cluster("c", Meta.NONE, docker.swarmkit.v1.Cluster.getDefaultInstance());
    List<Keyring> rings = new ArrayList<>();
    AtomicInteger ids = new AtomicInteger();
    Instant now = Instant.ofEpochSecond(1_000_000);
    for (int i = 0; i < 4; i++) {
      cluster = BootstrapKeys.rotate(cluster, now, () -> "id" + ids.incrementAndGet());
      rings.add(Keyring.of(cluster.object().getNetworkBootstrapKeysList()).orElseThrow());
      now = now.plus(Duration.ofHours(12));
    }
    return rings;
  }

  @Test
  void keyringsOneRotationApartDecryptEachOther() throws MalformedException {
    List<Keyring> rings = rotations();
    for (int i = 1; i < rings.size(); i++) {
      Keyring before = rings.get(i - 1);
      Keyring after = rings.get(i);
      assertArrayEquals(WORDS, after.open(before.seal(WORDS, NONCE)));
      assertArrayEquals(WORDS, before.open(after.seal(WORDS, NONCE)));
    }
    byte[] old = rings.getFirst().seal(WORDS, NONCE);
    assertThrows(MalformedException.class, () -> rings.getLast().open(old));
  }

  @Test
  void emptyKeyListYieldsNoKeyring() {
    assertEquals(Optional.empty(), Keyring.of(List.of()));
  }

  @Test
  void toStringRevealsNoKeyMaterial() {
    assertEquals("3 keys", rotations().getFirst().toString());
  }
}
