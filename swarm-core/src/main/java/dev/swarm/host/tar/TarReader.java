package dev.swarm.host.tar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Reads the headers of an archive in the v7, ustar, GNU or pax format. It does not buffer: the
 * caller reads or skips each member's data and padding in the same stream.
 */
public final class TarReader {
  private static final Set<String> GLOBAL_KEYS = Set.of("uid", "gid", "mtime");

  private final DataInputStream in;
  private final boolean verifiesChecksums;
  private final Map<String, String> globals = new HashMap<>();

  // What extended headers have said about the next member.
  private Map<String, String> pax = new HashMap<>();
  private Extents extents = new Extents();
  private long extendedBytes;

  public TarReader(InputStream in) {
    this(in, true);
  }

  private TarReader(InputStream in, boolean verifiesChecksums) {
    this.in = new DataInputStream(in);
    this.verifiesChecksums = verifiesChecksums;
  }

  /** Accepts any checksum in a header, for archives whose files have digests of their own. */
  public static TarReader ignoringChecksums(InputStream in) {
    return new TarReader(in, false);
  }

  /**
   * Returns the next member, or empty after the first block of zeros.
   *
   * @throws EOFException if the archive ends before that block
   */
  public Optional<TarMember> next() throws IOException {
    pax = new HashMap<>();
    extents = new Extents();
    extendedBytes = 0;
    for (TarHeader header = readBlock(); !header.isZero(); header = readBlock()) {
      if (verifiesChecksums && header.number(TarHeader.CHECKSUM) != header.checksum()) {
        throw header.damaged();
      }
      switch (header.bytes[TarHeader.TYPE]) {
        case 'x' -> parsePax(readExtended(header), false);
        case 'g' -> parsePax(readExtended(header), true);
        case 'L' -> pax.put("path", TarHeader.untilNul(readExtended(header)));
        case 'K' -> pax.put("linkpath", TarHeader.untilNul(readExtended(header)));
        case 'V' -> readExtended(header); // the archive's label
        default -> {
          return Optional.of(new TarMember(header, pax, Map.copyOf(globals), extents));
        }
      }
    }
    if (!pax.isEmpty()) {
      throw TarHeader.malformed("a header is missing");
    }
    return Optional.empty();
  }

  private String readExtended(TarHeader header) throws IOException {
    long size = header.number(TarHeader.SIZE);
    if (size < 0 || size > Entry.ENCODED_BYTES_MAX - extendedBytes) {
      throw TarHeader.malformed("a member's extended headers exceed 2 MiB");
    }
    extendedBytes += size;
    byte[] bytes = new byte[(int) size + TarHeader.padding(size)];
    in.readFully(bytes);
    return new String(bytes, 0, (int) size, ISO_8859_1);
  }

  /** Parses records of the form "LENGTH KEY=VALUE\n". */
  private void parsePax(String records, boolean global) throws IOException {
    for (int at = 0; at < records.length(); ) {
      int space = records.indexOf(' ', at);
      int equals = records.indexOf('=', at);
      long end = space < 0 ? 0 : at + decimal(records.substring(at, space));
      if (equals <= space
          || end <= equals + 1
          || end > records.length()
          || records.charAt((int) end - 1) != '\n') {
        throw TarHeader.malformed("an extended header is damaged");
      }
      String key = records.substring(space + 1, equals);
      String value = records.substring(equals + 1, (int) end - 1);
      at = (int) end;
      if (global) {
        if (GLOBAL_KEYS.contains(key)) {
          globals.put(key, value);
        }
      } else if (key.equals("GNU.sparse.numbytes")) {
        extents.add(decimal(pax.remove("GNU.sparse.offset")), decimal(value));
      } else if (key.equals("GNU.sparse.map")) {
        Iterator<String> numbers = Pattern.compile(",").splitAsStream(value).iterator();
        while (numbers.hasNext()) {
          extents.add(decimal(numbers.next()), decimal(numbers.hasNext() ? numbers.next() : null));
        }
      } else {
        pax.put(key, value);
      }
    }
  }

  public TarHeader readBlock() throws IOException {
    if (Thread.currentThread().isInterrupted()) {
      throw new InterruptedIOException("the reading of the archive was cancelled");
    }
    TarHeader block = new TarHeader();
    if (in.readNBytes(block.bytes, 0, TarHeader.BYTES) < TarHeader.BYTES) {
      throw block.otherFormat().orElseGet(EOFException::new);
    }
    return block;
  }

  public static long decimal(@Nullable String text) throws IOException {
    try {
      long number = text == null ? -1 : Long.parseLong(text);
      if (number >= 0) {
        return number;
      }
    } catch (NumberFormatException ignored) {
      // The exception's message would repeat the untrusted text.
    }
    throw TarHeader.malformed("an extended header has a missing or invalid number");
  }
}
