package dev.swarm.core.operation.backup;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * The unencrypted text header of a backup file: a format line, one {@code name: value} line per
 * field, and an empty line.
 *
 * @param facts the fields by name, in order; without line feeds
 */
public record BackupHead(SequencedMap<String, String> facts) {
  /** The header field with the backup's timestamp. */
  public static final String TAKEN = "Taken";

  public static final String SWARM = "Swarm";

  public static final String VERSION = "Version";
  public static final String PROGRAM = "Program";

  private static final String WHAT = "swarm-backup ";
  private static final int FORMAT = 1;
  private static final String NONE = "this file is not a swarm backup, or it is truncated";
  private static final int BYTES_MAX = 4096;

  public BackupHead {
    facts = new LinkedHashMap<>(facts);
  }

  /** Returns a field's value, or an empty string if it is absent. */
  public String fact(String name) {
    return facts.getOrDefault(name, "");
  }

  public String text() {
    StringBuilder text = new StringBuilder();
    for (Map.Entry<String, String> fact : facts.entrySet()) {
      text.append(fact.getKey()).append(": ").append(fact.getValue()).append('\n');
    }
    return text.toString();
  }

  public byte[] bytes() {
    return (WHAT + FORMAT + "\n" + text() + "\n").getBytes(StandardCharsets.UTF_8);
  }

  /**
   * Reads the header and nothing after its empty line.
   *
   * @throws IOException if the input is not a backup or has an unsupported format, with a
   *     user-facing message
   */
  public static BackupHead read(InputStream in) throws IOException {
    String first = first(in);
    if (!first.startsWith(WHAT)) {
      throw new IOException(NONE);
    }
    if (!first.equals(WHAT + FORMAT)) {
      throw new IOException(
          "this Swarm version does not support the backup's format: use the version that created"
              + " the backup, or a newer one");
    }
    SequencedMap<String, String> facts = new LinkedHashMap<>();
    int left = BYTES_MAX - first.length();
    for (String line = line(in, left); !line.isEmpty(); line = line(in, left)) {
      left -= line.length() + 1;
      int colon = line.indexOf(": ");
      if (colon <= 0 || facts.put(line.substring(0, colon), line.substring(colon + 2)) != null) {
        throw new DamagedBackupException();
      }
    }
    return new BackupHead(facts);
  }

  /**
   * Reads the header's first line. A checksum error here most likely means that the file is not a
   * backup.
   */
  private static String first(InputStream in) throws IOException {
    try {
      return line(in, BYTES_MAX);
    } catch (DamagedBackupException e) {
      throw new IOException(NONE, e);
    }
  }

  private static String line(InputStream in, int bytesMax) throws IOException {
    ByteArrayOutputStream line = new ByteArrayOutputStream();
    for (int next = in.read(); next != '\n'; next = in.read()) {
      if (next < 0 || line.size() >= bytesMax) {
        throw new IOException(NONE);
      }
      line.write(next);
    }
    return line.toString(StandardCharsets.UTF_8);
  }
}
