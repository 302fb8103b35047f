package dev.swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.store.codec.ImageWriter;
import java.io.IOException;
import java.io.OutputStream;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Fails if the same Raft entries lead to another state than they did before. */
class FrozenReplayTest {
  /** Add a digest for a new level. Never change the digest of a released level. */
  private static final Map<Integer, String> DIGESTS =
      Map.ofEntries(
          Map.entry(4, "2553f849f306be2c"),
          Map.entry(5, "21b049077eb8855c"),
          Map.entry(6, "5717c3e520c8db5c"),
          Map.entry(7, "f2398766d2896a27"),
          Map.entry(8, "4d38f57fe974fba4"),
          Map.entry(9, "03870e506d2859d0"),
          Map.entry(10, "279471931f367073"),
          Map.entry(11, "a7de43b9f4595962"),
          Map.entry(12, "2c556b4fbf5a157a"));

  private static final int HISTORIES_PER_LEVEL = 4;
  private static final int ROUNDS = 10;
  private static final int ENTRIES_PER_ROUND = 20;

  static IntStream levels() {
    return IntStream.rangeClosed(FeatureLevel.FIRST, FeatureLevel.known());
  }

  @ParameterizedTest
  @MethodSource("levels")
  void entriesAtALevelAndRaisesToItKeepTheirMeaning(int level)
      throws IOException, NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-256");
    try (var states = new DigestOutputStream(OutputStream.nullOutputStream(), digest)) {
      for (int first = FeatureLevel.FIRST; first <= level; first++) {
        for (int number = 0; number < HISTORIES_PER_LEVEL; number++) {
          var history = new ReplayedHistory(10_000L * level + 100L * first + number, first);
          replay(history, states);
          history.setLevel(level);
          replay(history, states);
        }
      }
    }

    assertEquals(
        DIGESTS.get(level),
        HexFormat.of().formatHex(digest.digest(), 0, 8),
        "replay at level %d has changed: let the leader write the decision as an explicit change"
            .formatted(level));
  }

  private static void replay(ReplayedHistory history, OutputStream states) throws IOException {
    for (int round = 0; round < ROUNDS; round++) {
      ImageWriter.write(history.state(), states);
      for (int entry = 0; entry < ENTRIES_PER_ROUND; entry++) {
        history.next();
      }
    }
    ImageWriter.write(history.state(), states);
  }
}
