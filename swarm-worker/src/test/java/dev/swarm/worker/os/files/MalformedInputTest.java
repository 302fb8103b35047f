package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import dev.swarm.host.tar.TarEncoder;
import dev.swarm.host.tar.TarHeader;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;

/** No input may change the canary beside the destination, or leave a descriptor open. */
@EnabledForJreRange(min = JRE.JAVA_25)
@Tag("root")
class MalformedInputTest {
  private Path work;
  private Path outside;
  private String before;

  @BeforeEach
  void createCanary() throws IOException {
    work = TestTrees.directory(Path.of("/dev/shm"));
    outside = Files.createDirectory(work.resolve("outside"));
    Files.writeString(outside.resolve("canary"), "canary");
    before = describeCanary();
  }

  @AfterEach
  void checkCanary() throws IOException {
    try (Stream<Path> open = Files.list(Path.of("/proc/self/fd"))) {
      assertEquals(before, describeCanary());
      assertEquals(
          List.of(),
          open.map(MalformedInputTest::target).filter(path -> path.startsWith(work)).toList());
    } finally {
      TestTrees.delete(work);
    }
  }

  private static Path target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor);
    } catch (IOException e) {
      return descriptor; // another thread has closed it
    }
  }

  private String describeCanary() throws IOException {
    return TestTrees.describe(outside)
        + Files.readAttributes(outside.resolve("canary"), "unix:nlink,ctime");
  }

  @Test
  void entriesThatLeadOutsideAreRejected() throws IOException {
    Entry link = entry(Kind.SYMLINK, "link", outside.toString());
    for (List<Entry> entries :
        List.of(
            List.of(entry(Kind.FILE, "../outside/canary", "")),
            List.of(entry(Kind.FILE, "a/../../outside/new", "")),
            List.of(entry(Kind.DIRECTORY, "..", "")),
            List.of(entry(Kind.SYMLINK, "", "../outside")),
            List.of(entry(Kind.HARD_LINK, "hard", "../outside/canary")),
            List.of(entry(Kind.HARD_LINK, "hard", outside + "/canary")),
            List.of(link, entry(Kind.FILE, "link/canary", "")),
            List.of(link, entry(Kind.DIRECTORY, "link/new", "")),
            List.of(link, entry(Kind.HARD_LINK, "hard", "link/canary")),
            List.of(entry(Kind.DIRECTORY, "link", ""), link),
            List.of(entry(Kind.FILE, "a/".repeat(Entry.DEPTH_MAX) + "a", "")))) {
      assertThrows(IOException.class, () -> extract(archive(entries)), entries::toString);
      assertThrows(IOException.class, () -> receive(pass(entries)), entries::toString);
    }
    assertThrows(IOException.class, () -> receive(pass(List.of(entry(Kind.FILE, "..\0/a", "")))));
  }

  @Test
  void anEntryReplacesALinkInsteadOfFollowingIt() throws IOException {
    List<Entry> entries =
        List.of(
            entry(Kind.SYMLINK, "file", outside + "/canary"),
            entry(Kind.HARD_LINK, "hard", "file"),
            entry(Kind.FILE, "file", ""),
            entry(Kind.SYMLINK, "directory", outside.toString()),
            entry(Kind.DIRECTORY, "directory", ""));
    for (Path copy : List.of(extract(archive(entries)), receive(pass(entries)))) {
      assertTrue(Files.isSymbolicLink(copy.resolve("hard")));
      assertTrue(Files.isRegularFile(copy.resolve("file"), LinkOption.NOFOLLOW_LINKS));
      assertTrue(Files.isDirectory(copy.resolve("directory"), LinkOption.NOFOLLOW_LINKS));
    }
  }

  @Test
  void aLaterPassCannotUpdateAFileThroughALink() throws IOException {
    Entry file = entry(Kind.FILE, "file", "");
    byte[] first =
        pass(
            List.of(file, entry(Kind.SYMLINK, "file", outside + "/canary")),
            PassFormat.CREATE,
            false);
    String message =
        assertThrows(
                IOException.class,
                () -> receive(first, pass(List.of(file), PassFormat.UPDATE, true)))
            .toString();
    assertTrue(message.contains("not a regular file"), message);
  }

  @Test
  void anAbsoluteNameInAnArchiveBecomesRelative() throws IOException {
    Path copy = extract(archive(List.of(entry(Kind.FILE, outside + "/canary", ""))));
    assertTrue(Files.exists(Path.of(copy + outside.toString(), "canary")));
  }

  @Test
  void aHugeExtendedHeaderIsRejectedBeforeItIsRead() {
    String message =
        assertThrows(IOException.class, () -> extract(header('x', 1L << 32).bytes)).toString();
    assertTrue(message.contains("exceed 2 MiB"), message);
  }

  @Test
  void truncatingOrChangingAnyByteOfAPassIsAnError() throws IOException {
    Path volume = sample();
    byte[] first;
    byte[] second;
    try (TreeSender sender = TreeSender.open(volume, work)) {
      first = TestTrees.pass(sender, false);
      Files.writeString(volume.resolve("file"), "other");
      Files.delete(volume.resolve("link"));
      second = TestTrees.pass(sender, true);
    }
    assertEquals(TestTrees.describe(volume), TestTrees.describe(receive(first, second)));
    for (int at = 0; at < second.length; at++) {
      byte[] truncated = Arrays.copyOf(second, at);
      assertThrows(IOException.class, () -> receive(first, truncated), "length " + at);
      byte[] changed = second.clone();
      changed[at] ^= (byte) 0x81;
      assertThrows(IOException.class, () -> receive(first, changed), "byte " + at);
    }
  }

  @Test
  void aTruncatedArchiveIsAnError() throws IOException {
    byte[] archive = TestTrees.archive(sample());
    // The step is short near the edges of blocks, where the decoder changes its state.
    for (int at = 0; at < archive.length; at += (at + 1) % 512 < 2 ? 1 : 51) {
      byte[] truncated = Arrays.copyOf(archive, at);
      String message = assertThrows(IOException.class, () -> extract(truncated)).toString();
      assertTrue(message.contains("truncated"), message);
    }
  }

  @Test
  void damagedExtendedHeadersAreErrors() throws IOException {
    for (String records :
        List.of(
            "0 a=b\n",
            "99 a=b\n",
            "-6 a=b\n",
            "6 abc\n",
            "6=a b\n",
            "9223372036854775807 a=b\n",
            "11 size=-1\n",
            "18 uid=4294967295\n",
            "21 mtime=1e999999999\n",
            "22 GNU.sparse.major=1\n",
            "20 GNU.sparse.map=1\n",
            "26 GNU.sparse.map=9,1,0,1\n",
            "21 GNU.sparse.size=1\n22 GNU.sparse.map=0,1\n")) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      out.write(header('x', records.length()).bytes);
      out.write(Arrays.copyOf(records.getBytes(ISO_8859_1), 512));
      out.write(archive(List.of(entry(Kind.FILE, "file", ""))));
      assertThrows(IOException.class, () -> extract(out.toByteArray()), records);
    }
  }

  private Path sample() throws IOException {
    Path volume = TestTrees.directory(work);
    Files.writeString(volume.resolve("file"), "text");
    Files.createSymbolicLink(volume.resolve("link"), outside);
    TestTrees.write(volume.resolve("sparse"), 1 << 20, 10, new Random(1));
    return volume;
  }

  private Entry entry(Kind kind, String path, String target) throws IOException {
    int uid = TestTrees.ROOT ? 1234 : (int) Files.getAttribute(work, "unix:uid");
    int gid = (int) Files.getAttribute(work, "unix:gid");
    return new Entry(path, kind, 0777, uid, gid, 1, 0, 0, 0, 0, target, new TreeMap<>());
  }

  private static TarHeader header(char type, long size) {
    TarHeader header = new TarHeader();
    header.bytes[TarHeader.TYPE] = (byte) type;
    header.put(TarHeader.SIZE, size);
    header.put(TarHeader.CHECKSUM, header.checksum());
    return header;
  }

  private byte[] archive(List<Entry> entries) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TarEncoder encoder = new TarEncoder(out, false);
    // The walk only supplies a source, which the encoder does not read for empty files.
    TreeWalker.walk(
        TestTrees.directory(work),
        work,
        TreeWalker.Tolerance.NONE,
        (_, source) -> {
          for (Entry entry : entries) {
            encoder.add(entry, source);
          }
        });
    encoder.finish();
    return out.toByteArray();
  }

  private byte[] pass(List<Entry> entries) throws IOException {
    return pass(entries, PassFormat.CREATE, true);
  }

  private byte[] pass(List<Entry> entries, int operation, boolean last) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (Manifest manifest = new Manifest(work);
        DataOutputStream out = PassFormat.output(bytes)) {
      manifest.beginPass(true);
      out.writeByte(PassFormat.VERSION);
      out.writeBoolean(last);
      for (Entry entry : entries) {
        byte[] record = entry.encode();
        manifest.add(record);
        out.writeByte(operation);
        out.writeInt(record.length);
        out.write(record);
      }
      out.writeByte(PassFormat.END);
      out.write(manifest.endPass());
    }
    return bytes.toByteArray();
  }

  private Path extract(byte[] archive) throws IOException {
    Path copy = TestTrees.directory(work);
    TarArchive.extract(new ByteArrayInputStream(archive), copy);
    return copy;
  }

  private Path receive(byte[]... passes) throws IOException {
    Path copy = TestTrees.directory(work);
    try (TreeReceiver receiver = TreeReceiver.open(copy, work)) {
      for (byte[] pass : passes) {
        receiver.receivePass(new ByteArrayInputStream(pass));
      }
    }
    return copy;
  }
}
