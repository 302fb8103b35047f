package dev.swarm.host.tar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.host.tar.Entry.Kind;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Walks and archives a client's files, in the same way on every operating system. */
public final class LocalTree {
  /** Receives a directory before its content. */
  public interface Visitor {
    /** {@code stamp} changes whenever the file does. Returns whether to enter a directory. */
    boolean visit(Path file, Entry entry, long stamp) throws IOException;

    /** Called if a path cannot be read, or if {@link #visit} failed for it. */
    default void failed(String path, IOException failure) throws IOException {
      throw failure;
    }
  }

  private LocalTree() {}

  /** Visits a file or directory under the path {@code name}. Omits sockets and devices. */
  public static void walk(Path root, String name, Visitor visitor) throws IOException {
    visit(root, name, visitor);
  }

  private static void visit(Path file, String path, Visitor visitor, LinkOption... links)
      throws IOException {
    List<Path> children = List.of();
    try {
      Map<String, Object> found = Files.readAttributes(file, isUnix(file) ? "unix:*" : "*", links);
      Optional<Entry> entry = entry(file, path, found);
      if (entry.isPresent()
          && visitor.visit(
              file, entry.get(), nanos(found, isUnix(file) ? "ctime" : "lastModifiedTime"))
          && entry.get().kind() == Kind.DIRECTORY) {
        try (Stream<Path> list = Files.list(file)) {
          children = list.sorted().toList();
        }
      }
    } catch (IOException e) {
      visitor.failed(path, e);
    }
    for (Path child : children) {
      String name = bytes(file.relativize(child));
      visit(child, path.isEmpty() ? name : path + "/" + name, visitor, LinkOption.NOFOLLOW_LINKS);
    }
  }

  /** Whether the file has an owner and a mode. */
  public static boolean isUnix(Path file) {
    return file.getFileSystem().supportedFileAttributeViews().contains("unix");
  }

  private static long nanos(Map<String, Object> found, String time) {
    return ((FileTime) found.getOrDefault(time, FileTime.fromMillis(0))).to(TimeUnit.NANOSECONDS);
  }

  private static Optional<Entry> entry(Path file, String path, Map<String, Object> found)
      throws IOException {
    Kind portable =
        found.getOrDefault("isSymbolicLink", false).equals(true)
            ? Kind.SYMLINK
            : found.getOrDefault("isDirectory", false).equals(true) ? Kind.DIRECTORY : Kind.FILE;
    // Docker Desktop also lets every user write the files of Windows.
    int mode = (int) found.getOrDefault("mode", portable.bits | 0777);
    Kind kind = Kind.ofMode(mode);
    if (kind == null || kind == Kind.BLOCK_DEVICE || kind == Kind.CHARACTER_DEVICE) {
      return Optional.empty();
    }
    long modified = nanos(found, "lastModifiedTime");
    return Optional.of(
        new Entry(
            path,
            kind,
            mode & 07777,
            (int) found.getOrDefault("uid", 0),
            (int) found.getOrDefault("gid", 0),
            Math.floorDiv(modified, 1_000_000_000),
            Math.floorMod(modified, 1_000_000_000),
            kind == Kind.FILE ? (long) found.getOrDefault("size", 0L) : 0,
            0,
            0,
            kind == Kind.SYMLINK ? bytes(Files.readSymbolicLink(file)) : "",
            new TreeMap<>()));
  }

  /** Returns a path as in an {@link Entry}: with slashes, and one byte for each character. */
  public static String bytes(Path path) {
    String text = path.toString().replace(File.separatorChar, '/');
    if (!isUnix(path) || text.chars().allMatch(c -> c < 128)) {
      return new String(text.getBytes(UTF_8), ISO_8859_1);
    }
    // Only the URI has the bytes that the locale cannot decode.
    String escaped = path.getFileSystem().getPath("/").resolve(path).toUri().getRawPath();
    return URLDecoder.decode(escaped.replace("+", "%2B"), ISO_8859_1)
        .replaceFirst("/$", "")
        .substring(path.isAbsolute() ? 0 : 1);
  }

  /**
   * Adds a file or directory to an archive, under the path {@code name}.
   *
   * @param emptied the files and directories whose content is left out
   */
  public static void archive(Path root, String name, List<Path> emptied, TarEncoder tar)
      throws IOException {
    archive(root, name, emptied, UnaryOperator.identity(), tar);
  }

  /** Like the other {@code archive}, and changes the entries that are no regular files. */
  public static void archive(
      Path root, String name, List<Path> emptied, UnaryOperator<Entry> change, TarEncoder tar)
      throws IOException {
    Map<Object, String> linked = new HashMap<>();
    walk(
        root,
        name,
        (file, entry, stamp) -> {
          if (emptied.contains(file)) {
            return false;
          }
          String first =
              entry.kind() == Kind.FILE
                      && isUnix(file)
                      && (int) Files.getAttribute(file, "unix:nlink") > 1
                  ? linked.putIfAbsent(Files.getAttribute(file, "fileKey"), entry.path())
                  : null;
          if (first != null) {
            tar.add(entry.as(Kind.HARD_LINK, first), new byte[0]);
          } else if (entry.kind() == Kind.FILE) {
            addFile(file, entry, tar);
          } else {
            tar.add(change.apply(entry), new byte[0]);
          }
          return true;
        });
    // Each is a mount point, which the engine cannot create inside a read-only mount.
    for (Path inner : emptied) {
      String path = (name.isEmpty() ? "" : name + "/") + bytes(root.relativize(inner));
      tar.add(
          Entry.of(path, Files.isRegularFile(inner) ? Kind.FILE : Kind.DIRECTORY, 0), new byte[0]);
    }
  }

  private static void addFile(Path file, Entry entry, TarEncoder tar) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      tar.add(
          entry,
          (offset, length) -> {
            byte[] data = in.readNBytes(length);
            if (data.length < length) {
              throw new IOException(file + " changed while it was read; try again");
            }
            return ByteBuffer.wrap(data);
          });
    }
  }
}
