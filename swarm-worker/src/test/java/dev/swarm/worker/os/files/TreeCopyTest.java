package dev.swarm.worker.os.files;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.swarm.host.tar.Entry.Kind;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.UserDefinedFileAttributeView;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

@EnabledForJreRange(min = JRE.JAVA_25)
@Tag("root")
class TreeCopyTest {
  private static final Path THREAD_IO = Path.of("/proc/thread-self/io");

  @TempDir Path work;
  private Path volume;
  private Path copy;

  @BeforeEach
  void createDirectories() throws IOException {
    volume = TestTrees.directory(work);
    copy = TestTrees.directory(work);
  }

  /** Returns a sender to which the files seem older than they are. */
  private TreeSender sender(Path directory, int ageSeconds) {
    return new TreeSender(directory, work, () -> Instant.now().plusSeconds(ageSeconds));
  }

  /** Waits until the kernel's coarse clock, which gives the ctime, has moved on. */
  private void awaitNewFileTime() throws IOException {
    Path probe = Files.writeString(work.resolve("probe"), "a");
    FileTime before = Files.getLastModifiedTime(probe);
    while (Files.getLastModifiedTime(Files.writeString(probe, "b")).equals(before)) {
      Thread.onSpinWait();
    }
  }

  private interface Edit {
    void run() throws Exception;
  }

  /** Copies in two passes with an edit between them, and returns the size of the second pass. */
  private int copyAround(Edit edit) throws Exception {
    try (TreeSender sender = sender(volume, 60);
        TreeReceiver receiver = TreeReceiver.open(copy, work)) {
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      sender.sendPass(out, false);
      int first = out.size();
      awaitNewFileTime();
      edit.run();
      sender.sendPass(out, true);
      out.write(42);
      InputStream in = new ByteArrayInputStream(out.toByteArray());
      assertFalse(receiver.receivePass(in));
      assertTrue(receiver.receivePass(in));
      assertEquals(42, in.read());
      assertEquals(TestTrees.describe(volume), TestTrees.describe(copy));
      return out.size() - first;
    }
  }

  @Test
  void keepsEveryKindOfFileAndMetadata() throws Exception {
    TestTrees.populate(volume);
    copyAround(() -> {
      Files.getFileAttributeView(volume.resolve("hard"), UserDefinedFileAttributeView.class)
          .write("new", ByteBuffer.allocate(1));
      try (Descriptor root = Descriptor.root(volume);
          Descriptor file = root.pin("tail")) {
        file.removeXattr("system.posix_acl_access");
      }
      TestTrees.run(volume, "touch", "program", "read-only");
    });
    TestTrees.assertSparse(copy);
    assertEquals(Map.of("user.root", "\1"), TestTrees.xattrs(copy).get(""));
    if (TestTrees.ROOT) {
      assertEquals(Map.of("trusted.link", "\2"), TestTrees.xattrs(copy).get("soft"));
      assertTrue(
          TestTrees.xattrs(copy)
              .getOrDefault("program", Map.of())
              .containsKey("security.capability"));
    }
  }

  @Test
  void sendsOnlyTheBlockThatAMappedWriteChangedWithoutChangingTheTime() throws Exception {
    Path file = volume.resolve("table");
    TestTrees.write(file, 0, 1 << 20, new Random(1));
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer mapped = channel.map(FileChannel.MapMode.READ_WRITE, 0, 1 << 20);
      mapped.putLong(500_000, 1);
      FileTime time = Files.getLastModifiedTime(file);
      int bytes =
          copyAround(() -> {
            mapped.putLong(500_000, 2);
            Files.setLastModifiedTime(file, time); // a writeback may have intervened
          });
      assertEquals(1, bytes / Manifest.BLOCK_BYTES);
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aMappedWriteToADirtyPageIsCopied(boolean inMemory) throws Exception {
    volume = TestTrees.directory(inMemory ? Path.of("/dev/shm") : work);
    Path file = Files.write(volume.resolve("table"), new byte[4096]);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
      ByteBuffer page = channel.map(FileChannel.MapMode.READ_WRITE, 0, 4096);
      page.put(0, (byte) 1);
      copyAround(() -> page.put(0, (byte) 2));
      assertEquals(2, Files.readAllBytes(copy.resolve("table"))[0]);
    } finally {
      TestTrees.delete(volume);
    }
  }

  @ParameterizedTest
  @CsvSource({"60,true,0", "60,false,0", "-600,true,2"})
  void laterPassesReadOnlyChangedOrRecentFiles(int ageSeconds, boolean compared, int reads)
      throws Exception {
    try (Descriptor root = Descriptor.root(volume)) {
      assumeTrue(
          FileStamps.trusts(root) && Files.exists(THREAD_IO),
          "needs ext4 or XFS, and I/O accounting");
    }
    Random random = new Random(1);
    int size = 8 << 20;
    TestTrees.write(volume.resolve("b"), 0, size, random);
    List<Path> others = List.of(volume.resolve("a"), volume.resolve("c"));
    long read = 0;
    try (TreeSender sender = sender(volume, ageSeconds);
        TreeReceiver receiver = TreeReceiver.open(copy, work)) {
      if (compared) {
        TestTrees.compare(sender, receiver);
      }
      for (int pass = 1; pass <= 3; pass++) {
        awaitNewFileTime();
        for (Path other : others) {
          TestTrees.write(other, 0, 100, random);
          Files.setLastModifiedTime(other, FileTime.fromMillis(0));
        }
        long before = bytesRead();
        byte[] sent = TestTrees.pass(sender, pass == 3);
        read += pass == 1 ? 0 : bytesRead() - before;
        receiver.receivePass(new ByteArrayInputStream(sent));
      }
    }
    assertEquals(reads, read / size);
    assertEquals(TestTrees.describe(volume), TestTrees.describe(copy));
  }

  private static long bytesRead() throws IOException {
    return Long.parseLong(Files.readAllLines(THREAD_IO).getFirst().replace("rchar: ", ""));
  }

  @Test
  void anOlderCopyReceivesOnlyWhatDiffers() throws Exception {
    TestTrees.populate(volume);
    TestTrees.populate(copy);
    TestTrees.write(volume.resolve("hard"), 20_000, 10, new Random(2));
    // The file has no ACL, and must not inherit the default ACL of the old copy's directory.
    Files.move(
        volume.resolve("program"), volume.resolve("d".repeat(90) + "/" + "e".repeat(90) + "/new"));
    try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.bind(UnixDomainSocketAddress.of(copy.resolve("socket")));
    }

    try (TreeSender sender = TreeSender.open(volume, work);
        TreeReceiver receiver = TreeReceiver.overwrite(copy, work)) {
      TestTrees.compare(sender, receiver);
      byte[] pass = TestTrees.pass(sender, true);
      assertEquals(1, pass.length / Manifest.BLOCK_BYTES);
      assertTrue(receiver.receivePass(new ByteArrayInputStream(pass)));
    }
    assertEquals(TestTrees.describe(volume), TestTrees.describe(copy));
  }

  @Test
  void aDirectoryThatIsSortedOnDiskIsNotSentAgain() throws Exception {
    Path file = Files.createFile(volume.resolve("file"));
    for (int i = 0; i < 7_000; i++) {
      Files.createLink(volume.resolve(i + "x".repeat(250)), file);
    }
    List<String> names = new ArrayList<>();
    TreeWalker.walk(
        volume, work, TreeWalker.Tolerance.NONE, (entry, source) -> names.add(entry.path()));
    assertEquals(
        TestTrees.list(volume).stream().map(path -> volume.relativize(path).toString()).toList(),
        names);
    try (TreeSender sender = TreeSender.open(volume, work)) {
      sender.sendPass(OutputStream.nullOutputStream(), false);
      assertTrue(TestTrees.pass(sender, true).length < 100);
    }
  }

  @Test
  void theSizeOmitsHolesSocketsAndRepeatedLinks() throws IOException {
    assertEquals(new TreeSize(0, 0, 0), TreeSize.of(volume));
    TestTrees.write(volume.resolve("file"), 1 << 30, 1 << 20, new Random(1));
    Files.createLink(volume.resolve("link"), volume.resolve("file"));
    try (ServerSocketChannel socket = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      socket.bind(UnixDomainSocketAddress.of(volume.resolve("socket")));
    }
    TreeSize size = TreeSize.of(volume);
    assertEquals(2, size.files());
    assertEquals(1, size.bytes() >> 20);
  }

  @Test
  void linksThatReplaceFilesDuringAWalkAreNotFollowed() throws IOException {
    Path outside = TestTrees.directory(work);
    Files.writeString(outside.resolve("b"), "canary");
    Path directory = Files.createDirectory(volume.resolve("d"));
    Files.createFile(directory.resolve("a"));
    Files.createFile(directory.resolve("b"));
    Files.createDirectory(volume.resolve("e"));
    Files.createFile(volume.resolve("f"));
    Files.createFile(volume.resolve("g"));
    List<String> seen = new ArrayList<>();
    TreeWalker.walk(
        volume,
        work,
        TreeWalker.Tolerance.REMOVED,
        (entry, source) -> {
          seen.add(entry.path() + " " + (entry.kind() == Kind.FILE ? entry.size() : entry.kind()));
          if (entry.path().equals("d/a")) {
            Files.move(directory, volume.resolve("moved"));
            for (String name : List.of("e", "f", "g")) {
              Files.delete(volume.resolve(name));
            }
            Files.createSymbolicLink(directory, outside);
            Files.createSymbolicLink(volume.resolve("e"), outside);
            Files.createSymbolicLink(volume.resolve("f"), outside.resolve("b"));
          }
        });
    assertEquals(
        List.of(" DIRECTORY", "d DIRECTORY", "d/a 0", "d/b 0", "e SYMLINK", "f SYMLINK"), seen);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFileThatShrinksWhileItIsReadFailsOnlyTheLastPass(boolean last) throws IOException {
    Path file = volume.resolve("file");
    TestTrees.write(file, 0, 1 << 20, new Random(1));
    OutputStream shrinking =
        new OutputStream() {
          @Override
          public void write(int value) throws IOException {
            TestTrees.resize(file, 0);
          }

          @Override
          public void write(byte[] bytes, int start, int length) throws IOException {
            write(0);
          }
        };
    try (TreeSender sender = TreeSender.open(volume, work)) {
      if (last) {
        String message =
            assertThrows(IOException.class, () -> sender.sendPass(shrinking, true)).toString();
        assertTrue(message.contains("'file': it changed"), message);
      } else {
        sender.sendPass(shrinking, false);
        assertTrue(TestTrees.pass(sender, true).length < 1000);
      }
    }
  }

  @Test
  void anInterruptEndsAPassAndTheSenderRefusesAnother() throws IOException {
    try (TreeSender sender = TreeSender.open(volume, work)) {
      Thread.currentThread().interrupt();
      try {
        assertThrows(InterruptedIOException.class, () -> TestTrees.pass(sender, false));
      } finally {
        assertTrue(Thread.interrupted());
      }
      assertThrows(IOException.class, () -> TestTrees.pass(sender, true));
    }
  }

  @Test
  void aDestinationWithFilesIsRefused() throws IOException {
    Files.createFile(copy.resolve("data"));
    assertThrows(IOException.class, () -> TreeReceiver.open(copy, work));
  }
}
