package dev.swarm.worker.engine.internal;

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
    for (String line : table.lines().toList()) {
      List<String> fields = List.of(line.split(" ", -1));
      String point = OCTAL_ESCAPE.matcher(fields.get(4)).replaceAll(MountPoints::unescape);
      types.put(point, fields.get(fields.indexOf("-") + 1));
    }
    return types;
  }

  private static String unescape(MatchResult code) {
    return Matcher.quoteReplacement(Character.toString(Integer.parseInt(code.group(1), 8)));
  }
}
