package dev.swarm.worker.os.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Random;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.ShrinkingMode;
import net.jqwik.api.Tag;

@Tag("root")
class TreeCopyProperties {
  /** The characters after "a" sort on both sides of the slash. */
  private static final List<String> NAMES = List.of("a", "a.", "a0", "b", "c");

  @Property(tries = 40, shrinking = ShrinkingMode.OFF)
  void theCopyEqualsTheVolumeAfterAnyEditsBetweenPasses(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    // In memory, a sync does not wait for what other tests have written to the disk.
    Path work = TestTrees.directory(Path.of("/dev/shm"));
    Path volume = TestTrees.directory(work);
    Path copy = TestTrees.directory(work);
    try (TreeSender sender = TreeSender.open(volume, work);
        TreeReceiver receiver = TreeReceiver.open(copy, work)) {
      for (int remaining = 1 + random.nextInt(3); remaining >= 0; remaining--) {
        for (int edits = random.nextInt(60); edits > 0; edits--) {
          edit(volume, random);
        }
        boolean last = remaining == 0;
        assertEquals(
            last, receiver.receivePass(new ByteArrayInputStream(TestTrees.pass(sender, last))));
      }
      assertEquals(TestTrees.describe(volume), TestTrees.describe(copy));
      assertEquals(TreeSize.of(volume), TreeSize.of(copy));

      Path extracted = TestTrees.directory(work);
      TarArchive.extract(new ByteArrayInputStream(TestTrees.archive(volume)), extracted);
      assertEquals(TestTrees.describe(volume), TestTrees.describe(extracted));
    } finally {
      TestTrees.delete(work);
    }
  }

  @Property(tries = 60, shrinking = ShrinkingMode.OFF)
  void anOlderCopyBecomesExactAfterAnyEditsOnBothSides(@ForAll long seed) throws IOException {
    Random random = new Random(seed);
    Path work = TestTrees.directory(Path.of("/dev/shm"));
    try {
      Path volume = TestTrees.directory(work);
      Path copy = TestTrees.directory(work);
      for (int move = 0; move < 3; move++) {
        for (int edits = random.nextInt(80); edits > 0; edits--) {
          edit(random.nextBoolean() ? volume : copy, random);
        }
        try (TreeSender sender = TreeSender.open(volume, work);
            TreeReceiver receiver = TreeReceiver.overwrite(copy, work)) {
          if (random.nextInt(5) > 0) {
            TestTrees.compare(sender, receiver);
          }
          for (boolean last : List.of(false, true)) {
            receiver.receivePass(new ByteArrayInputStream(TestTrees.pass(sender, last)));
          }
        }
        assertEquals(TestTrees.describe(volume), TestTrees.describe(copy));
        assertEquals(TreeSize.of(volume), TreeSize.of(copy));
      }
    } finally {
      TestTrees.delete(work);
    }
  }

  private static void edit(Path volume, Random random) throws IOException {
    List<Path> all = TestTrees.list(volume);
    Path any = pick(all, random);
    List<Path> directories =
        all.stream().filter(path -> Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)).toList();
    Path name = pick(directories, random).resolve(pick(NAMES, random));
    if (Files.isRegularFile(any, LinkOption.NOFOLLOW_LINKS) && random.nextBoolean()) {
      FileTime time = Files.getLastModifiedTime(any);
      long size = Files.size(any);
      switch (random.nextInt(4)) {
        case 0 -> TestTrees.resize(any, random.nextInt(400_000));
        case 1 -> {
          TestTrees.resize(any, random.nextLong(size + 1));
          TestTrees.resize(any, size);
        }
        case 2 -> Files.setAttribute(any, "unix:mode", 0600 | random.nextInt(010000));
        default -> TestTrees.write(any, random.nextLong(size + 1), random.nextInt(20_000), random);
      }
      Files.setLastModifiedTime(any, time);
      return;
    }
    if (all.contains(name)) {
      TestTrees.delete(name);
    }
    boolean usable = Files.exists(any, LinkOption.NOFOLLOW_LINKS) && !name.startsWith(any);
    switch (random.nextInt(8)) {
      case 0, 1 -> Files.createDirectory(name);
      case 2 -> Files.createSymbolicLink(name, Path.of("missing" + random.nextInt(2)));
      case 3, 4 ->
          TestTrees.write(
              name, random.nextInt(2) * random.nextLong(300_000), random.nextInt(50_000), random);
      case 5 -> {
        if (usable) {
          Files.move(any, name);
        }
      }
      default -> {
        if (usable && !directories.contains(any)) {
          Files.createLink(name, any);
        }
      }
    }
  }

  private static <T> T pick(List<T> values, Random random) {
    return values.get(random.nextInt(values.size()));
  }
}
