package dev.swarm.worker.engine.support;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads the mount points that this process sees. */
public final class MountPoints {
  private static final Pattern OCTAL_ESCAPE = Pattern.compile("\\\\([0-7]{3})");

  /**
   * A line of the mount table.
   *
   * @param device the major and minor number, which can change at each boot
   */
  public record MountedFileSystem(String device, String type, String source) {}

  private MountPoints() {}

  public static Stream<Path> all() throws IOException {
    return types(table()).keySet().stream().map(Path::of);
  }

  /** Returns the text of {@code /proc/self/mountinfo}. */
  public static String table() throws IOException {
    return new String(Files.readAllBytes(Path.of("/proc/self/mountinfo")), StandardCharsets.UTF_8);
  }

  /** Returns the type of the topmost file system at each mount point of a {@link #table}. */
  public static Map<String, String> types(String table) {
    Map<String, String> types = new LinkedHashMap<>();
    topmost(table).forEach((point, entry) -> types.put(point, entry.type()));
    return types;
  }

  /** Returns the topmost file system at each mount point of a {@link #table}. */
  public static Map<String, MountedFileSystem> topmost(String table) {
    Map<String, MountedFileSystem> mounts = new LinkedHashMap<>();
    for (String line : table.lines().toList()) {
      List<String> fields = List.of(line.split(" ", -1));
      int separator = fields.indexOf("-");
      mounts.put(
          unescape(fields.get(4)),
          new MountedFileSystem(
              fields.get(2), fields.get(separator + 1), unescape(fields.get(separator + 2))));
    }
    return mounts;
  }

  private static String unescape(String field) {
    return OCTAL_ESCAPE.matcher(field).replaceAll(MountPoints::character);
  }

  private static String character(MatchResult code) {
    return Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8)));
  }
}
