package dev.swarm.core.control.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.Cluster;
import dev.swarm.core.model.Meta;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;

/** Checks that managers write only a format that all of them can read. */
class FeatureLevelsProperties {
  private static final int FIRST = FeatureLevel.FIRST;

  private static Snapshot cluster(int level, int max) {
    Cluster cluster =
        new Cluster(
            "c",
            Meta.NONE,
            docker.swarmkit.v1.Cluster.newBuilder()
                .setFeatureLevel(level)
                .setFeatureLevelMax(max)
                .build());
    return Snapshot.EMPTY
        .apply(1, Instant.EPOCH, List.of(new Change.PutCluster(cluster)))
        .snapshot();
  }

  private static Snapshot raised(Snapshot from, List<Integer> known) {
    Decision.Context context =
        new Decision.Context(
            Instant.EPOCH,
            2,
            () -> {
              throw new AssertionError("no id is needed");
            });
    return switch (FeatureLevels.raise(known).decide(from, context)) {
      case Verdict.Accepted<Integer> accepted ->
          from.apply(2, Instant.EPOCH, accepted.changes()).snapshot();
      case Verdict.Rejected<Integer> rejected -> throw new AssertionError(rejected.rejection());
    };
  }

  @Property
  void raftLogFormatOnlyRisesToHighestAllowedVersionThatAllManagersSupport(
      @ForAll @IntRange(min = 11, max = 15) int level,
      @ForAll @IntRange(max = 15) int max,
      @ForAll @Size(min = 1, max = 7) List<@IntRange(min = 9, max = 15) Integer> known) {
    int after = raised(cluster(level, max), known).featureLevel();
    assertTrue(after >= level);
    if (after > level) {
      assertTrue(known.stream().allMatch(one -> one >= after));
      assertTrue(max == 0 || after <= max);
      assertTrue(known.contains(after) || after == max);
    }
    assertEquals(after, raised(raised(cluster(level, max), known), known).featureLevel());
  }

  @Property
  void olderSwarmRisesToExactlyTheMinimumOnceAMajoritySupportsIt(
      @ForAll @IntRange(min = 4, max = 10) int level,
      @ForAll @IntRange(max = 13) int max,
      @ForAll @IntRange(max = 4) int supporters,
      @ForAll @Size(max = 4) List<@IntRange(max = 10) Integer> others) {
    List<Integer> known = new ArrayList<>(others);
    known.addAll(Collections.nCopies(supporters, FeatureLevel.known()));

    var after = raised(cluster(level, max), known).cluster().orElseThrow().object();

    boolean majority = supporters > others.size();
    assertEquals(majority ? FeatureLevel.MINIMUM : level, after.getFeatureLevel());
    assertEquals(
        majority && max > 0 ? Math.max(max, FeatureLevel.MINIMUM) : max,
        after.getFeatureLevelMax());
  }

  @Property
  void nodeTooOldForTheRaftLogFormatCannotBeAManager(
      @ForAll @IntRange(min = 4, max = 9) int level, @ForAll @IntRange(max = 9) int known) {
    assertEquals(
        Math.max(known, FIRST) < level,
        FeatureLevels.refusalOfManager(cluster(level, 0), known).isPresent());
  }

  @Example
  void snapshotOrEntryInNewerDataFormatIsRejectedWithExplanation() throws IOException {
    int newer = FeatureLevel.known() + 1;
    ByteArrayOutputStream image = new ByteArrayOutputStream();
    ImageWriter.write(cluster(newer, 0), image);
    IOException refused =
        assertThrows(
            IOException.class,
            () -> ImageReader.read(new ByteArrayInputStream(image.toByteArray())));
    assertTrue(refused.toString().contains("run a newer version"), refused.toString());
    byte[] entry = EntryCodec.encode(newer, 2, Instant.EPOCH, List.of());
    var stopped =
        assertThrows(EntryCodec.UnreadableEntryException.class, () -> EntryCodec.decode(entry));
    assertTrue(stopped.toString().contains("feature level " + newer), stopped.toString());
  }
}
