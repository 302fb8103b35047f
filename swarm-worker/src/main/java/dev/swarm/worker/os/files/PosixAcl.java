package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.TarHeader;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Converts the text of an ACL, as {@code tar --acls} stores it, to Linux's extended attribute. */
final class PosixAcl {
  static final String ACCESS = "system.posix_acl_access";
  static final String DEFAULT = "system.posix_acl_default";

  private static final int VERSION = 2;
  private static final int OWNER = 1;
  private static final int USER = 2;
  private static final int OWNING_GROUP = 4;
  private static final int GROUP = 8;
  private static final int MASK = 0x10;
  private static final int OTHER = 0x20;
  private static final long NO_ID = 0xffffffffL;

  /** bsdtar and star append the numeric ID. */
  private static final Pattern RULE =
      Pattern.compile("(user|group|mask|other|[ugmo]):(?:([^:]*):)?([rwx-]{1,3})(?::([0-9]+))?");

  private record Rule(int tag, int permissions, long id) {}

  private PosixAcl() {}

  static String encode(String text, String file) throws IOException {
    List<Rule> rules = new ArrayList<>();
    for (String rule : text.replaceAll("#.*", "").split("[,\n]", -1)) {
      if (!rule.isBlank()) {
        rules.add(parse(rule.strip(), file));
      }
    }
    rules.sort(Comparator.comparingInt(Rule::tag).thenComparingLong(Rule::id));
    ByteBuffer out =
        ByteBuffer.allocate(4 + 8 * rules.size()).order(ByteOrder.LITTLE_ENDIAN).putInt(VERSION);
    rules.forEach(rule ->
        out.putShort((short) rule.tag).putShort((short) rule.permissions).putInt((int) rule.id));
    return new String(out.array(), ISO_8859_1);
  }

  /**
   * Returns the mode with the encoded ACL's mask as its group bits, since setting a mode sets the
   * mask.
   */
  static int withMask(int mode, String acl) {
    for (int at = 4; at + 8 <= acl.length(); at += 8) {
      if (acl.charAt(at) == MASK) {
        return (mode & ~070) | (acl.charAt(at + 2) & 7) << 3;
      }
    }
    return mode;
  }

  private static Rule parse(String text, String file) throws IOException {
    Matcher rule = RULE.matcher(text);
    if (!rule.matches()) {
      throw TarHeader.malformed(
          Entry.quote(file) + " has the invalid ACL entry " + Entry.quote(text));
    }
    String name = Objects.requireNonNullElse(rule.group(2), "");
    int tag =
        switch (text.charAt(0)) {
          case 'u' -> name.isEmpty() ? OWNER : USER;
          case 'g' -> name.isEmpty() ? OWNING_GROUP : GROUP;
          case 'm' -> MASK;
          default -> OTHER;
        };
    String letters = rule.group(3);
    int permissions =
        (letters.contains("r") ? 4 : 0)
            | (letters.contains("w") ? 2 : 0)
            | (letters.contains("x") ? 1 : 0);
    return new Rule(
        tag,
        permissions,
        name.isEmpty() ? NO_ID : id(Objects.requireNonNullElse(rule.group(4), name), file));
  }

  /** This host's accounts say nothing about a name from another machine or a container. */
  private static long id(String text, String file) throws IOException {
    if (!text.matches("[0-9]{1,10}") || Long.parseLong(text) >= NO_ID) {
      throw TarHeader.malformed(
          "the ACL of %s has no numeric ID for %s; create the archive with tar --xattrs --xattrs-include='*' instead of --acls"
              .formatted(Entry.quote(file), Entry.quote(text)));
    }
    return Long.parseLong(text);
  }
}
