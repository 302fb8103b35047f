package dev.swarm.worker.os.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.TarHeader;
import java.io.IOException;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Reads a member's extended attributes and ACLs from its pax records. */
final class PaxAttributes {
  private static final String LIBARCHIVE_PREFIX = "LIBARCHIVE.xattr.";

  /** Linux has no namespace for the attributes of macOS, such as com.apple.provenance. */
  private static final List<String> NAMESPACES =
      List.of("user.", "trusted.", "security.", "system.", "btrfs.", "bcachefs.", "gnu.");

  private PaxAttributes() {}

  static SortedMap<String, String> of(Map<String, String> pax, String file) throws IOException {
    if (pax.containsKey("SCHILY.acl.ace")) {
      throw TarHeader.malformed(
          Entry.quote(file)
              + " has an NFSv4 or macOS ACL, which Linux cannot store; create the archive with tar"
              + " --no-acls");
    }
    // bsdtar may write both forms, and then escapes more characters in GNU's form than GNU does.
    SortedMap<String, String> xattrs = libarchive(pax, file);
    if (xattrs.isEmpty()) {
      pax.forEach((key, value) -> {
        if (key.startsWith(TarHeader.XATTR_PREFIX)) {
          String encoded = key.substring(TarHeader.XATTR_PREFIX.length());
          xattrs.put(encoded.replace("%3D", "=").replace("%25", "%"), value);
        }
      });
    }
    xattrs.keySet().removeIf(name -> NAMESPACES.stream().noneMatch(name::startsWith));
    for (String name : List.of(PosixAcl.ACCESS, PosixAcl.DEFAULT)) {
      String text = pax.getOrDefault(name.replace("system.posix_acl_", "SCHILY.acl."), "");
      if (!text.isBlank() && !xattrs.containsKey(name)) {
        xattrs.put(name, PosixAcl.encode(text, file));
      }
    }
    return xattrs;
  }

  private static SortedMap<String, String> libarchive(Map<String, String> pax, String file)
      throws IOException {
    SortedMap<String, String> xattrs = new TreeMap<>();
    try {
      pax.forEach((key, value) -> {
        if (key.startsWith(LIBARCHIVE_PREFIX)) {
          String encoded = key.substring(LIBARCHIVE_PREFIX.length()).replace("+", "%2B");
          xattrs.put(
              URLDecoder.decode(encoded, ISO_8859_1),
              new String(Base64.getDecoder().decode(value), ISO_8859_1));
        }
      });
    } catch (IllegalArgumentException e) {
      throw TarHeader.malformed(Entry.quote(file) + " has a damaged extended attribute");
    }
    return xattrs;
  }
}
