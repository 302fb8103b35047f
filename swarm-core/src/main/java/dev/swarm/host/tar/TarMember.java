package dev.swarm.host.tar;

import java.io.IOException;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A member of a tar archive, with what extended headers have said about it. Text has one character
 * for each byte.
 *
 * @param pax the member's own extended records
 * @param globals the records that apply to all following members
 * @param extents the data ranges that pax records give for a sparse file
 */
public record TarMember(
    TarHeader header, Map<String, String> pax, Map<String, String> globals, Extents extents) {
  public byte type() {
    return header.bytes[TarHeader.TYPE];
  }

  /** Returns the name as stored, which may be absolute or contain "..". */
  public String name() {
    String prefix =
        header.text(TarHeader.MAGIC).equals(TarHeader.USTAR) ? header.text(TarHeader.PREFIX) : "";
    String plain = (prefix.isEmpty() ? "" : prefix + "/") + header.text(TarHeader.NAME);
    return pax.getOrDefault("GNU.sparse.name", pax.getOrDefault("path", plain));
  }

  public String linkTarget() {
    return pax.getOrDefault("linkpath", header.text(TarHeader.LINK));
  }

  /** Returns the number of bytes that follow the header, without padding. */
  public long storedBytes() throws IOException {
    boolean hasNoData = type() == '1' || type() == '5';
    return hasNoData ? 0 : number("size", TarHeader.SIZE, Long.MAX_VALUE);
  }

  /** Returns the value of an extended record, or null if there is none. */
  public @Nullable String extended(String key) {
    return pax.getOrDefault(key, globals.get(key));
  }

  /** Returns the number in an extended record, or else in the header's field. */
  public long number(String key, TarHeader.Field field, long max) throws IOException {
    String text = extended(key);
    long number = text == null ? header.number(field) : TarReader.decimal(text);
    if (number < 0 || number > max) {
      throw TarHeader.malformed("a member's " + key + " is out of range");
    }
    return number;
  }
}
