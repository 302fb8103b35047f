package dev.swarm.host.tar;

import dev.swarm.host.tar.Entry.Kind;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The members in which a directory's archive differs from an earlier one. Extracting them over the
 * earlier archive's files gives the later archive's. Both must come from {@code LocalTree}.
 */
public final class TarEdits {
  private static final String ROOT = "./";
  private static final int BUFFER_BYTES = 64 << 10;

  private final Path archive;
  private final List<Member> members;

  /** The range covers the member's headers, data and padding. */
  private record Member(String name, byte type, String linkTarget, long start, long length) {}

  private TarEdits(Path archive, List<Member> members) {
    this.archive = archive;
    this.members = members;
  }

  /**
   * Returns empty if an archive cannot express the difference: a path was removed or has another
   * type, or a file with hard links has changed. A change of the root itself does not count.
   */
  public static Optional<TarEdits> between(Path earlier, Path later) throws IOException {
    try (FileChannel was = FileChannel.open(earlier);
        FileChannel is = FileChannel.open(later)) {
      Map<String, Member> before = members(was);
      Map<String, Member> after = members(is);
      for (Member old : before.values()) {
        Member now = after.get(old.name);
        if (now == null || now.type != old.type) {
          return Optional.empty();
        }
      }
      Set<String> edited = new HashSet<>();
      for (Member now : after.values()) {
        Member old = before.get(now.name);
        if (!now.name.equals(ROOT) && (old == null || !isSame(was, old, is, now))) {
          addWithParents(now.name, edited);
        }
      }
      for (Member now : after.values()) {
        if (now.type == Kind.HARD_LINK.flag
            && (edited.contains(now.name) || edited.contains(now.linkTarget))) {
          return Optional.empty();
        }
      }
      return Optional.of(
          new TarEdits(
              later, after.values().stream().filter(each -> edited.contains(each.name)).toList()));
    }
  }

  /** An extraction would otherwise change a parent's modification time. */
  private static void addWithParents(String name, Set<String> names) {
    names.add(name);
    for (int slash = name.indexOf('/'); slash >= 0; slash = name.indexOf('/', slash + 1)) {
      names.add(name.substring(0, slash + 1));
    }
  }

  private static Map<String, Member> members(FileChannel archive) throws IOException {
    Map<String, Member> members = new LinkedHashMap<>();
    TarReader reader = new TarReader(Channels.newInputStream(archive));
    long start = 0;
    for (Optional<TarMember> next = reader.next(); next.isPresent(); next = reader.next()) {
      TarMember member = next.get();
      long end =
          archive.position() + member.storedBytes() + TarHeader.padding(member.storedBytes());
      members.put(
          member.name(),
          new Member(member.name(), member.type(), member.linkTarget(), start, end - start));
      archive.position(end);
      start = end;
    }
    return members;
  }

  private static boolean isSame(FileChannel was, Member old, FileChannel is, Member now)
      throws IOException {
    if (old.length != now.length) {
      return false;
    }
    for (long done = 0; done < now.length; done += BUFFER_BYTES) {
      if (!read(was, old, done).equals(read(is, now, done))) {
        return false;
      }
    }
    return true;
  }

  private static ByteBuffer read(FileChannel archive, Member member, long offset)
      throws IOException {
    ByteBuffer buffer = ByteBuffer.allocate((int) Math.min(BUFFER_BYTES, member.length - offset));
    while (buffer.hasRemaining()) {
      if (archive.read(buffer, member.start + offset + buffer.position()) < 0) {
        throw new EOFException();
      }
    }
    return buffer.flip();
  }

  public boolean isEmpty() {
    return members.isEmpty();
  }

  public long bytes() {
    return members.stream().mapToLong(Member::length).sum();
  }

  /** Writes the edits as an archive. The later archive must still exist. */
  public void write(OutputStream out) throws IOException {
    try (FileChannel source = FileChannel.open(archive)) {
      for (Member member : members) {
        for (long done = 0; done < member.length; done += BUFFER_BYTES) {
          out.write(read(source, member, done).array());
        }
      }
    }
    out.write(new byte[2 * TarHeader.BYTES]);
  }
}
