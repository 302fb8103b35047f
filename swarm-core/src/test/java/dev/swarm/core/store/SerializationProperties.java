package dev.swarm.core.store;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.stage.SnapshotToMapConverter;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.codec.ImageReader;
import dev.swarm.core.store.codec.ImageWriter;
import dev.swarm.core.store.codec.TimeRewind;
import dev.swarm.log.v1.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class SerializationProperties {

  static byte[] image(Snapshot snapshot) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    ImageWriter.write(snapshot, out);
    return out.toByteArray();
  }

  static Snapshot read(byte[] image) throws IOException {
    return ImageReader.read(new ByteArrayInputStream(image));
  }

  @Property(tries = 100)
  void snapshotRoundTripsThroughSerialization(@ForAll @Size(max = 60) List<Integer> numbers)
      throws IOException {
    Snapshot written = new RandomChangeGenerator().playAll(numbers);
    byte[] image = image(written);
    Snapshot read = read(image);
    assertEquals(
        SnapshotToMapConverter.of(written),
        SnapshotToMapConverter.of(read),
        () ->
            SnapshotToMapConverter.difference(
                SnapshotToMapConverter.of(written), SnapshotToMapConverter.of(read)));
    assertArrayEquals(image, image(read));
  }

  @Property(tries = 100)
  void followerApplyingEntriesReachesLeaderState(
      @ForAll @Size(max = 60) List<Integer> numbers, @ForAll @Size(max = 10) List<Integer> restarts)
      throws IOException {
    RandomChangeGenerator leader = new RandomChangeGenerator();
    Snapshot follower = Snapshot.EMPTY;
    for (int i = 0; i < numbers.size(); i++) {
      RandomChangeGenerator.Entry entry = leader.next(numbers.get(i));
      byte[] bytes =
          EntryCodec.encode(FeatureLevel.known(), entry.index(), entry.at(), entry.changes());
      leader.play(entry);
      EntryCodec.Decoded decoded = EntryCodec.decode(bytes);
      assertEquals(entry.index(), decoded.sequence());
      assertEquals(entry.at(), decoded.at());
      assertEquals(entry.changes().size(), decoded.changes().size());
      follower = follower.apply(decoded.sequence(), decoded.at(), decoded.changes()).snapshot();
      if (restarts.contains(i)) {
        follower = read(image(follower));
      }
    }
    Object expected = SnapshotToMapConverter.of(leader.snapshot());
    Object actual = SnapshotToMapConverter.of(follower);
    assertEquals(expected, actual, () -> SnapshotToMapConverter.difference(expected, actual));
    assertArrayEquals(image(leader.snapshot()), image(follower));
  }

  @Property(tries = 100)
  void reencodedEntryHasSameBytes(@ForAll @Size(min = 1, max = 30) List<Integer> numbers) {
    RandomChangeGenerator randomChangeGenerator = new RandomChangeGenerator();
    for (int number : numbers) {
      RandomChangeGenerator.Entry entry = randomChangeGenerator.next(number);
      byte[] bytes =
          EntryCodec.encode(FeatureLevel.known(), entry.index(), entry.at(), entry.changes());
      EntryCodec.Decoded decoded = EntryCodec.decode(bytes);
      assertArrayEquals(
          bytes,
          EntryCodec.encode(
              FeatureLevel.known(), decoded.sequence(), decoded.at(), decoded.changes()));
      randomChangeGenerator.play(entry);
    }
  }

  @Property(tries = 100)
  void truncatedSnapshotIsRejected(
      @ForAll @Size(min = 5, max = 30) List<Integer> numbers, @ForAll int at) throws IOException {
    byte[] image = image(new RandomChangeGenerator().playAll(numbers));
    int length = Math.floorMod(at, image.length);
    assertThrows(IOException.class, () -> read(Arrays.copyOf(image, length)));
  }

  @Example
  void emptyInputIsRejectedAsSnapshot() {
    assertThrows(EOFException.class, () -> read(new byte[0]));
  }

  @Example
  void newerUnknownOrCorruptEntryIsRejected() {
    byte[] later = Entry.newBuilder().setFormat(FeatureLevel.known() + 1).build().toByteArray();
    assertThrows(EntryCodec.UnreadableEntryException.class, () -> EntryCodec.decode(later));
    byte[] unknown =
        Entry.newBuilder()
            .setFormat(FeatureLevel.known())
            .addChanges(dev.swarm.log.v1.Change.getDefaultInstance())
            .build()
            .toByteArray();
    assertThrows(EntryCodec.UnreadableEntryException.class, () -> EntryCodec.decode(unknown));
    assertThrows(
        EntryCodec.UnreadableEntryException.class, () -> EntryCodec.decode(new byte[] {1, 2, 3}));
    assertEquals(
        0,
        EntryCodec.decode(EntryCodec.encode(FeatureLevel.FIRST, 0, Instant.EPOCH, List.of()))
            .sequence());
  }

  @Property(tries = 50)
  void rewindGivesTheSameStateAfterARestart(@ForAll @Size(min = 1, max = 60) List<Integer> numbers)
      throws IOException {
    Snapshot state = new RandomChangeGenerator().playAll(numbers);
    Instant to = state.at().minusMillis(1);

    Snapshot rewound = TimeRewind.apply(state, to);

    assertEquals(to, rewound.at());
    assertEquals(state.index() + 1, rewound.index());
    assertEquals(state.tasks().size(), rewound.tasks().size());
    assertArrayEquals(image(rewound), image(TimeRewind.apply(read(image(state)), to)));
  }
}
