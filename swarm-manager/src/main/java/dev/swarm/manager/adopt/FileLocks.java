package dev.swarm.manager.adopt;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Looks up file locks in Linux's {@code /proc/locks}. Testing a lock by taking it could make a
 * starting Docker manager fail.
 */
final class FileLocks {
  /** A locked file's device numbers in hexadecimal, and its inode number. */
  private static final Pattern LOCKED_FILE = Pattern.compile(" ([0-9a-f]+:[0-9a-f]+:\\d+) ");

  private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  private FileLocks() {}

  /** Whether a process holds a lock on one of the files. Missing files are ignored. */
  static boolean anyLocked(List<Path> files) throws IOException {
    Set<String> locked = new HashSet<>();
    LOCKED_FILE
        .matcher(Files.readString(Path.of("/proc/locks"), ISO_8859_1))
        .results()
        .forEach(match -> locked.add(match.group(1)));
    List<String> mounts = Files.readAllLines(Path.of("/proc/self/mountinfo"), ISO_8859_1);
    for (Path file : files) {
      try {
        String inode = ":" + Long.toUnsignedString((Long) Files.getAttribute(file, "unix:ino"));
        // A lock names the file system's device, which on Btrfs is not the device that stat gives.
        if (locked.contains(statDevice((Long) Files.getAttribute(file, "unix:dev")) + inode)
            || mountDevice(mounts, file.toRealPath())
                .filter(device -> locked.contains(device + inode))
                .isPresent()) {
          return true;
        }
      } catch (NoSuchFileException e) {
        // Docker has deleted an old log segment, or has never created its task database.
      }
    }
    return false;
  }

  /** Splits a {@code dev_t} into its major and minor number. */
  static String statDevice(long device) {
    return device((device >>> 8) & 0xfff, (device & 0xff) | ((device >>> 12) & 0xfff00));
  }

  /** Returns the device of the innermost mount that contains a file. */
  static Optional<String> mountDevice(List<String> mountInfo, Path file) {
    Optional<String> device = Optional.empty();
    int longest = 0;
    for (String line : mountInfo) {
      String[] fields = line.split(" ");
      String point =
          OCTAL_ESCAPE
              .matcher(fields[4])
              .replaceAll(escape -> "\\" + (char) Integer.parseInt(escape.group(1), 8));
      if (point.length() >= longest
          && (point.equals("/") || file.toString().startsWith(point + "/"))) {
        String[] numbers = fields[2].split(":");
        device = Optional.of(device(Long.parseLong(numbers[0]), Long.parseLong(numbers[1])));
        longest = point.length();
      }
    }
    return device;
  }

  private static String device(long major, long minor) {
    return "%02x:%02x".formatted(major, minor);
  }
}
