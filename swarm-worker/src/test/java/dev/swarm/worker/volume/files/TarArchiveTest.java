package dev.swarm.worker.volume.files;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exchanges archives with GNU tar. */
class TarArchiveTest {
  @TempDir Path work;
  private Path volume;
  private Path copy;

  @BeforeEach
  void createDirectories() throws IOException {
    volume = TestTrees.directory(work);
    copy = TestTrees.directory(work);
  }

  @Test
  void gnuTarExtractsEverything() throws Exception {
    TestTrees.populate(volume);
    Files.write(work.resolve("tar"), TestTrees.archive(volume));
    TestTrees.run(
        copy, "tar", "-xpf", "../tar", "--xattrs", "--xattrs-include=*", "--numeric-owner");
    assertEquals(TestTrees.describe(volume), TestTrees.describe(copy));
    TestTrees.assertSparse(copy);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0.0", "0.1", "1.0"})
  void extractsEverythingFromAPaxArchive(String sparseVersion) throws Exception {
    TestTrees.populate(volume);
    extractFromGnuTar(
        "--format=pax", "--xattrs", "--xattrs-include=*", "--sparse-version=" + sparseVersion, ".");
    assertEquals(TestTrees.describe(volume), TestTrees.describe(copy));
    TestTrees.assertSparse(copy);
  }

  @Test
  void extractsLongNamesSparseFilesAndBinaryNumbersInGnuFormat() throws Exception {
    TestTrees.populate(volume);
    extractFromGnuTar("--format=gnu", "--sparse", ".");
    TestTrees.run(copy, "tar", "--compare", "--numeric-owner", "-f", "../tar");
    assertEquals(TestTrees.list(volume).size(), TestTrees.list(copy).size());
    TestTrees.assertSparse(copy);
  }

  @Test
  void createsTheDirectoriesThatAUstarArchiveOmits() throws Exception {
    String name = "d".repeat(70) + "/" + "e".repeat(70);
    Files.writeString(Files.createDirectories(volume.resolve(name)).resolve("file"), "text");
    extractFromGnuTar("--format=ustar", name + "/file");
    assertEquals("text", Files.readString(copy.resolve(name + "/file")));
    assertEquals(040755, Files.getAttribute(copy.resolve(name), "unix:mode"));
  }

  private void extractFromGnuTar(String... arguments) throws Exception {
    TestTrees.run(
        volume,
        Stream.concat(Stream.of("tar", "-cf", "../tar"), Stream.of(arguments))
            .toArray(String[]::new));
    try (InputStream in = Files.newInputStream(work.resolve("tar"))) {
      TarArchive.extract(in, copy);
    }
  }
}
