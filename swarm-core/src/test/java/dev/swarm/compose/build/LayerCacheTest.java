package dev.swarm.compose.build;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.tar.LocalTree;
import dev.swarm.host.tar.TarEncoder;
import dev.swarm.host.tar.TarHeader;
import dev.swarm.host.tar.TarMember;
import dev.swarm.host.tar.TarReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class LayerCacheTest {
  private final Path directory;
  private final Path site;
  private final Path kept;
  private LayerCache cache;

  LayerCacheTest(@TempDir Path directory) throws IOException {
    this.directory = directory;
    site = directory.resolve("site");
    kept = directory.resolve("cache");
    cache = new LayerCache(kept, 100 << 20);
    Files.createDirectories(site.resolve("a/b"));
    Files.writeString(site.resolve("blob"), "x".repeat(2 << 20));
    Files.writeString(site.resolve("a/b/page"), "one");
    Files.writeString(site.resolve("a/other"), "one");
    Files.createLink(site.resolve("twin"), site.resolve("a/other"));
    Files.createSymbolicLink(site.resolve("current"), Path.of("a"));
  }

  @Test
  void editAddsALayerWithTheFileAndItsParents() throws IOException {
    byte[] first = Files.readAllBytes(layers("site").getFirst());
    Path page = site.resolve("a/b/page");
    FileTime modified = Files.getLastModifiedTime(page);
    Files.setLastModifiedTime(Files.writeString(page, "two"), modified);

    List<Path> layers = layers("site");

    assertEquals(-1, Files.mismatch(Files.write(scratch(), first), layers.getFirst()));
    assertEquals(Set.of("./", "./a/", "./a/b/", "./a/b/page"), members(layers.getLast()).keySet());
    assertEquals(-1, Files.mismatch(layers.getLast(), layers("site").getLast()));
  }

  @Test
  void newPathsModesAndLinksAccumulateInOneLayer() throws IOException {
    var _ = layers("site");
    Path deep = Files.createDirectories(site.resolve("n".repeat(120) + "/empty"));
    Files.writeString(deep.resolveSibling("new"), "new");
    assertEquals(2, layers("site").size());
    Files.setPosixFilePermissions(
        site.resolve("a/b"), PosixFilePermissions.fromString("rwx------"));
    Files.delete(site.resolve("current"));
    Files.createSymbolicLink(site.resolve("current"), Path.of("a/b"));

    List<Path> layers = layers("site");

    assertEquals(2, layers.size());
    assertFalse(members(layers.getLast()).containsKey("./blob"));
  }

  @Test
  void fileThatCameAndWentLeavesTheSameSingleLayer() throws IOException {
    Path first = layers("site").getFirst();
    Files.setLastModifiedTime(site, FileTime.fromMillis(1_000));

    List<Path> layers = layers("site");

    assertEquals(1, layers.size());
    assertEquals(-1, Files.mismatch(first, layers.getFirst()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"removal", "directory", "symlink", "linked", "link", "large", "damage"})
  void otherChangeStartsANewSingleLayer(String change) throws IOException {
    var _ = layers("site");
    Path page = site.resolve("a/b/page");
    switch (change) {
      case "removal" -> Files.delete(page);
      case "directory" -> Files.createDirectory(deleted(page));
      case "symlink" -> Files.createSymbolicLink(deleted(page), Path.of("other"));
      case "linked" -> Files.writeString(site.resolve("twin"), "two");
      case "link" -> Files.createLink(site.resolve("z"), site.resolve("blob"));
      case "large" -> Files.writeString(page, "y".repeat(300_000));
      default -> Files.writeString(keptFiles().getFirst(), "damaged");
    }

    assertEquals(1, layers("site").size());

    Files.writeString(site.resolve("later"), "later");
    assertEquals(Set.of("./", "./later"), members(layers("site").getLast()).keySet());
  }

  @Test
  void unusableCacheGivesTheWholeArchive() throws IOException {
    Files.writeString(kept, "not a directory");
    var _ = layers("site");
    Files.writeString(site.resolve("later"), "later");

    assertEquals(1, layers("site").size());
  }

  @Test
  void cacheIsPrivateAndDropsTheLeastRecentlyUsedArchive() throws IOException {
    cache = new LayerCache(kept, 5 << 20);
    var _ = layers("used");
    Files.setLastModifiedTime(keptFiles().getFirst(), FileTime.fromMillis(0));
    var _ = layers("unused");
    for (Path file : keptFiles()) {
      long millis = Math.min(1_000, Files.getLastModifiedTime(file).toMillis());
      Files.setLastModifiedTime(file, FileTime.fromMillis(millis));
      assertEquals("rw-------", PosixFilePermissions.toString(Files.getPosixFilePermissions(file)));
    }
    var _ = layers("used");
    var _ = layers("new");
    Files.writeString(site.resolve("later"), "later");

    assertEquals(2, keptFiles().size());
    assertEquals(2, layers("used").size());
    assertEquals(1, layers("unused").size());
  }

  @Test
  void cacheNeedsAnAbsoluteDirectory() {
    assertTrue(LayerCache.of(Map.of("HOME", "/home/a", "XDG_CACHE_HOME", "")).isPresent());
    assertEquals(Optional.empty(), LayerCache.of(Map.of("HOME", "relative")));
  }

  /** Returns a build's archives, after checking that they add up to the directory. */
  private List<Path> layers(String key) throws IOException {
    Path archive = scratch();
    try (OutputStream out = Files.newOutputStream(archive)) {
      TarEncoder tar = new TarEncoder(out, false);
      LocalTree.archive(site, "", List.of(), tar);
      tar.finish();
    }
    List<Path> layers = cache.split(key, archive, scratch(), scratch());
    Map<String, String> extracted = new TreeMap<>();
    for (Path layer : layers) {
      extracted.putAll(members(layer));
    }
    Map<String, String> expected = members(archive);
    extracted.remove("./");
    expected.remove("./");
    assertTrue(expected.equals(extracted), "the layers differ from the directory");
    return layers;
  }

  private static Map<String, String> members(Path archive) throws IOException {
    Map<String, String> members = new TreeMap<>();
    try (InputStream in = Files.newInputStream(archive)) {
      TarReader reader = new TarReader(in);
      for (Optional<TarMember> next = reader.next(); next.isPresent(); next = reader.next()) {
        TarMember member = next.get();
        int size = (int) member.storedBytes();
        members.put(
            member.name(),
            new String(member.header().bytes, ISO_8859_1)
                + member.pax()
                + new String(in.readNBytes(size + TarHeader.padding(size)), ISO_8859_1));
      }
    }
    return members;
  }

  private Path scratch() throws IOException {
    return Files.createTempFile(directory, "layer", ".tar");
  }

  private static Path deleted(Path file) throws IOException {
    Files.delete(file);
    return file;
  }

  private List<Path> keptFiles() throws IOException {
    try (Stream<Path> files = Files.list(kept)) {
      return files.toList();
    }
  }
}
