package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.host.tar.TarHeader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Exchanges archives with GNU tar, BusyBox and macOS. */
@EnabledForJreRange(min = JRE.JAVA_25)
@Tag("root")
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

  @ParameterizedTest
  @ValueSource(strings = {"busybox tar", "tar"})
  void defaultArchiveKeepsSparseFilesLargeIdsAndLongNames(String tar) throws Exception {
    assumeTrue(tar.equals("tar") || Files.exists(Path.of("/bin/busybox")), "needs busybox");
    Path deep = Files.createDirectories(volume.resolve(("d".repeat(200) + "/").repeat(4)));
    Path file = deep.resolve("sparse");
    TestTrees.write(file, 1 << 20, 100, new Random(1));
    TestTrees.setXattr(file, "user.large", "00".repeat(3500));
    Files.createLink(volume.resolve("hard"), file);
    if (TestTrees.ROOT) {
      TestTrees.run(deep, "chown", "3000000:4000000000", "sparse");
    }
    Files.write(work.resolve("tar"), defaultArchive());

    TestTrees.run(copy, "sh", "-c", tar + " -xf ../tar");

    TestTrees.run(copy, "diff", "-r", ".", volume.toString());
    assertEquals(
        Files.readAttributes(file, "unix:uid,gid,nlink"),
        Files.readAttributes(copy.resolve("hard"), "unix:uid,gid,nlink"));
  }

  @Test
  void importRestoresTheHolesOfADefaultArchiveFromSeveralGzipMembers() throws Exception {
    TestTrees.populate(volume);
    byte[] tar = defaultArchive();
    TarArchive.extract(
        new SequenceInputStream(
            new ByteArrayInputStream(gzip(Arrays.copyOf(tar, 5000))),
            new ByteArrayInputStream(gzip(Arrays.copyOfRange(tar, 5000, tar.length)))),
        copy);
    assertEquals(TestTrees.describe(volume), TestTrees.describe(copy));
    TestTrees.assertSparse(copy);
  }

  @Test
  void damagedGzipAndOtherFormatsAreNamed() throws IOException {
    byte[] gzip = gzip(defaultArchive());
    assertRejected("truncated", Arrays.copyOf(gzip, gzip.length - 1));
    gzip[gzip.length - 6]++;
    assertRejected("gzip data is damaged", gzip);
    assertRejected("bzip2 format", "BZh91AY".getBytes(ISO_8859_1));
    assertRejected("zip format", "PK\3\4".repeat(500).getBytes(ISO_8859_1));
  }

  @Test
  void keepsTheAclsThatGnuTarStoresAsText() throws Exception {
    TestTrees.populate(volume);
    extractFromGnuTar("--format=pax", "--acls", ".");
    Map<String, Map<String, String>> expected = new TreeMap<>();
    TestTrees.xattrs(volume)
        .forEach((path, xattrs) ->
            expected.put(path, new TreeMap<>(xattrs).subMap("system.", "system/")));
    assertEquals(expected, TestTrees.xattrs(copy));
  }

  @Test
  void anAclWithANameNeedsItsNumericId() throws IOException {
    String acl = "SCHILY.acl.access=user::rw-,group::r--,other::r--,user:ann:rwx%s,mask::rwx";
    assertRejected(
        "no numeric ID for 'ann'", bsdArchive(pax(acl.formatted("")), member('0', "a", "")));
    assertRejected(
        "--no-acls", bsdArchive(pax("SCHILY.acl.ace=everyone@:d::deny"), member('0', "a", "")));

    TarArchive.extract(
        new ByteArrayInputStream(bsdArchive(pax(acl.formatted(":65")), member('0', "a", ""))),
        copy);
    assertEquals(0100674, Files.getAttribute(copy.resolve("a"), "unix:mode"));
    assertTrue(TestTrees.xattrs(copy).toString().contains("\2\0\7\0A\0\0\0"));
  }

  @Test
  void macOsMetadataIsOmittedUnlessItHoldsData() throws IOException {
    String finder = "\0\5\26\7\0\2\0\0Mac OS X        \0\2" + "\0".repeat(24);
    byte[] archive =
        bsdArchive(
            member('0', "._.", finder),
            member('5', "./", ""),
            member('0', "./._a", finder),
            pax(
                "LIBARCHIVE.xattr.com.apple.provenance=AQIA",
                "SCHILY.xattr.com.apple.provenance=\1\2\0",
                "LIBARCHIVE.xattr.user.a%20b=aGk"),
            member('0', "./a", "text"),
            member('0', "./._b", finder + "com.apple.acl.text"),
            member('0', "./b", ""),
            member('0', "./._c", "ordinary"),
            member('0', "./c", ""),
            member('0', "./._alone", finder));

    TarArchive.extract(new ByteArrayInputStream(archive), copy);

    assertEquals(
        Set.of("", "a", "._b", "b", "._c", "c", "._alone"), TestTrees.xattrs(copy).keySet());
    assertEquals(Map.of("user.a b", "hi"), TestTrees.xattrs(copy).get("a"));
  }

  private String pax(String... records) throws IOException {
    return member(
        'x',
        "PaxHeader",
        Stream.of(records)
            .map(record -> (record.length() + 4) + " " + record + "\n")
            .collect(Collectors.joining()));
  }

  private String member(char type, String name, String data) throws IOException {
    TarHeader header = new TarHeader();
    header.bytes[TarHeader.TYPE] = (byte) type;
    header.put(TarHeader.NAME, name);
    header.put(TarHeader.MODE, type == '5' ? "000755 " : "000644 ");
    header.put(TarHeader.UID, (int) Files.getAttribute(work, "unix:uid"));
    header.put(TarHeader.GID, (int) Files.getAttribute(work, "unix:gid"));
    header.put(TarHeader.SIZE, data.length());
    header.put(TarHeader.CHECKSUM, header.checksum());
    return new String(header.bytes, ISO_8859_1)
        + data
        + "\0".repeat(TarHeader.padding(data.length()));
  }

  private static byte[] bsdArchive(String... members) {
    return (String.join("", members) + "\0".repeat(2 * TarHeader.BYTES)).getBytes(ISO_8859_1);
  }

  private void assertRejected(String cause, byte[] archive) throws IOException {
    Path target = TestTrees.directory(work);
    String message =
        assertThrows(
                IOException.class,
                () -> TarArchive.extract(new ByteArrayInputStream(archive), target))
            .toString();
    assertTrue(message.contains(cause), message);
  }

  private byte[] defaultArchive() throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TarArchive.write(volume, out);
    return out.toByteArray();
  }

  private static byte[] gzip(byte[] data) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (OutputStream out = new GZIPOutputStream(bytes)) {
      out.write(data);
    }
    return bytes.toByteArray();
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
