package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.TarHeader;
import java.util.Optional;

/**
 * Recognizes the member {@code ._NAME} that macOS's tar puts before a file with Finder metadata. A
 * program that reads a whole directory would take it for a damaged file.
 */
final class AppleDouble {
  private static final String MAGIC = "\0\5\26\7\0\2\0\0Mac OS X        \0\2";
  private static final int RESOURCE_FORK_LENGTH_OFFSET = 46;

  private AppleDouble() {}

  /**
   * Returns the path of the file that the member describes, unless the member must be kept: an
   * ordinary file, or one with a resource fork or an ACL.
   *
   * @param content starts with the member's data, if that fits
   */
  static Optional<String> describedPath(TarHeader header, Entry member, byte[] content) {
    String path = member.path();
    int name = path.lastIndexOf('/') + 1;
    // Only bsdtar ends numbers with a space. In other archives, such a member was a real file.
    if (!path.startsWith("._", name)
        || !header.text(TarHeader.MODE).endsWith(" ")
        || member.size() > content.length) {
      return Optional.empty();
    }
    String data = new String(content, 0, (int) member.size(), ISO_8859_1);
    return data.startsWith(MAGIC)
            && data.startsWith("\0\0\0\0", RESOURCE_FORK_LENGTH_OFFSET)
            && !data.contains("com.apple.acl.text")
        ? Optional.of(path.substring(0, name) + path.substring(name + 2))
        : Optional.empty();
  }
}
