package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Builds and compares trees, with the JDK's file API wherever it suffices. */
public final class TestTrees {
  public static final boolean ROOT = "root".equals(System.getProperty("user.name"));
  private static final LinkOption NOFOLLOW = LinkOption.NOFOLLOW_LINKS;

  private TestTrees() {}

  static Path directory(Path parent) throws IOException {
    return Files.createTempDirectory(parent, "tree");
  }

  static List<Path> list(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.sorted().toList();
    }
  }

  static void delete(Path root) throws IOException {
    for (Path path : list(root).reversed()) {
      Files.delete(path);
    }
  }

  /** Describes everything that a copy must keep, except for holes. */
  public static String describe(Path root) throws IOException {
    StringBuilder text = new StringBuilder();
    Map<Object, Integer> inodes = new HashMap<>();
    for (Path path : list(root)) {
      text.append(path.toUri().getRawPath().substring(root.toUri().getRawPath().length()));
      text.append(
          new TreeMap<>(
              Files.readAttributes(path, "unix:mode,uid,gid,rdev,lastModifiedTime", NOFOLLOW)));
      inodes.putIfAbsent(Files.getAttribute(path, "unix:ino", NOFOLLOW), inodes.size());
      text.append(" inode ").append(inodes.get(Files.getAttribute(path, "unix:ino", NOFOLLOW)));
      if (Files.isSymbolicLink(path)) {
        text.append(" -> ").append(Files.readSymbolicLink(path));
      } else if (Files.isRegularFile(path)) {
        byte[] data = Files.readAllBytes(path);
        text.append(" data ").append(data.length).append(' ').append(Arrays.hashCode(data));
      }
      text.append('\n');
    }
    return text.append(xattrs(root)).toString();
  }

  /** The JDK sees only the user namespace. */
  static Map<String, Map<String, String>> xattrs(Path root) throws IOException {
    Map<String, Map<String, String>> xattrs = new TreeMap<>();
    TreeWalker.walk(
        root,
        ScratchFile.defaultDirectory(),
        TreeWalker.Tolerance.NONE,
        (entry, source) -> xattrs.put(entry.path(), entry.xattrs()));
    return xattrs;
  }

  /** Gives a directory an access ACL and a default ACL that name a user. */
  public static void setAcls(Path directory, int user) throws IOException {
    String acl = PosixAcl.encode("u::rwx,u:%d:rwx,g::r-x,m::rwx,o::---".formatted(user), "");
    try (Descriptor descriptor = Descriptor.root(directory)) {
      descriptor.setXattr(PosixAcl.ACCESS, acl);
      descriptor.setXattr(PosixAcl.DEFAULT, acl);
    }
  }

  /** Describes a directory's mode and extended attributes. */
  public static String acls(Path directory) throws IOException {
    return Files.getAttribute(directory, "unix:mode") + " " + xattrs(directory).get("");
  }

  static void setXattr(Path path, String name, String hex) throws IOException {
    try (Descriptor parent = Descriptor.root(path.resolve("..").normalize());
        Descriptor file = parent.pin(path.getFileName().toString())) {
      file.setXattr(name, new String(HexFormat.of().parseHex(hex), ISO_8859_1));
    }
  }

  public static void write(Path file, long offset, int length, Random random) throws IOException {
    byte[] data = new byte[length];
    random.nextBytes(data);
    try (FileChannel channel =
        FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      channel.write(ByteBuffer.wrap(data), offset);
    }
  }

  static void resize(Path file, long size) throws IOException {
    try (RandomAccessFile open = new RandomAccessFile(file.toFile(), "rw")) {
      open.setLength(size);
    }
  }

  /** Fills a directory with one of everything that this user can create. */
  public static void populate(Path root) throws Exception {
    Random random = new Random(1);
    Path deep = Files.createDirectories(root.resolve("d".repeat(90)).resolve("e".repeat(90)));
    write(deep.resolve("long"), 0, 70_000, random);
    Files.createLink(root.resolve("hard"), deep.resolve("long"));
    Files.createSymbolicLink(root.resolve("soft"), Path.of("/nowhere/" + "x".repeat(120)));
    Files.createLink(root.resolve("soft-again"), root.resolve("soft"));
    Files.createDirectory(root.resolve("empty"));
    Files.createFile(Path.of(URI.create(root.toUri() + "%ff%fe%0a")));
    Files.createFile(Path.of(URI.create(deep.toUri() + "%ff%c3%a9")));
    for (int i = 1; i <= 30; i++) {
      write(deep.resolve("sparse"), i * 65_536L, 100, random);
    }
    resize(deep.resolve("sparse"), 3_000_001);
    resize(root.resolve("hole"), 1 << 20);
    write(root.resolve("tail"), 1 << 20, 77, random);
    run(root, "mkfifo", "fifo");
    Path program = Files.writeString(root.resolve("program"), "text");
    setXattr(program, "user.a=b%3D", "000aff");
    setXattr(root, "user.root", "01");
    // Owner rwx, user 1234 r-x, group r-x, mask r-x, others nothing.
    String acl =
        "02000000"
            + "01000700ffffffff02000500d204000004000500ffffffff10000500ffffffff20000000ffffffff";
    setXattr(deep, "system.posix_acl_default", acl);
    setXattr(root.resolve("tail"), "system.posix_acl_access", acl);
    if (ROOT) {
      run(root, "mknod", "device", "c", "1", "3");
      run(root, "chown", "-h", "3000000:70", "program", "soft", "fifo", ".");
      setXattr(program, "security.capability", "0100000200040000" + "00".repeat(12));
      setXattr(root.resolve("soft"), "trusted.link", "02");
    }
    Files.setAttribute(program, "unix:mode", 06755);
    Files.setAttribute(Files.writeString(root.resolve("read-only"), "text"), "unix:mode", 0444);
    Files.setAttribute(root, "unix:mode", 01751);
    run(root, "touch", "-d", "@-1.25", "hole");
  }

  /** Checks that a copy of {@link #populate}'s tree has holes. */
  static void assertSparse(Path copy) throws IOException {
    long bytes = TreeSize.of(copy).bytes();
    assertTrue(bytes < 600_000, bytes + " bytes on disk");
  }

  public static void run(Path directory, String... command) throws Exception {
    Process process =
        new ProcessBuilder(command).directory(directory.toFile()).redirectErrorStream(true).start();
    String output = new String(process.getInputStream().readAllBytes(), UTF_8);
    assertEquals(0, process.waitFor(), output);
  }

  static byte[] pass(TreeSender sender, boolean last) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    sender.sendPass(out, last);
    return out.toByteArray();
  }

  static void compare(TreeSender sender, TreeReceiver receiver) throws IOException {
    ByteArrayOutputStream description = new ByteArrayOutputStream();
    receiver.describe(description, new Random(1));
    sender.compareWith(new ByteArrayInputStream(description.toByteArray()));
  }

  /** Returns an archive without the holes. */
  static byte[] archive(Path volume) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    TarArchive.write(volume, out, true);
    return out.toByteArray();
  }
}
