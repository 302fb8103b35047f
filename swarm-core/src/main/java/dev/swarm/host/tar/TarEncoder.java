package dev.swarm.host.tar;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.host.tar.Entry.Kind;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Writes entries in pax format, with GNU tar's extensions for attributes and sparse files (1.0).
 */
public final class TarEncoder {
  /** BusyBox skips a larger pax header, with the names in it. */
  private static final int BUSYBOX_PAX_BYTES_MAX = 4095;

  private static final int BUFFER_BYTES = 64 << 10;

  /** A regular file's data. The encoder reads it from start to end. */
  public interface Content {
    /** Returns exactly {@code length} bytes. */
    ByteBuffer read(long offset, int length) throws IOException;

    default long nextData(long offset) throws IOException {
      return offset;
    }

    default long nextHole(long offset) throws IOException {
      return Long.MAX_VALUE;
    }
  }

  private final OutputStream out;
  private final boolean sparse;
  private final byte[] buffer = new byte[BUFFER_BYTES];

  public TarEncoder(OutputStream out, boolean sparse) {
    this.sparse = sparse;
    this.out = new BufferedOutputStream(out, 2 * BUFFER_BYTES);
  }

  public void add(Entry entry, byte[] content) throws IOException {
    add(entry, (offset, length) -> ByteBuffer.wrap(content, (int) offset, length));
  }

  public void add(Entry entry, Content source) throws IOException {
    Extents extents = extents(entry, source);
    StringBuilder pax = new StringBuilder();
    StringBuilder map = new StringBuilder();
    String name =
        "./"
            + entry.path()
            + (entry.kind() == Kind.DIRECTORY && !entry.path().isEmpty() ? "/" : "");
    if (extents.bytes() < entry.size() && !sparse) {
      record(pax, "comment", TarHeader.SPARSE_COMMENT);
      extents = new Extents();
      extents.add(0, entry.size());
    } else if (extents.bytes() < entry.size()) {
      record(pax, "GNU.sparse.major", "1");
      record(pax, "GNU.sparse.minor", "0");
      record(pax, "GNU.sparse.name", name);
      record(pax, "GNU.sparse.realsize", Long.toString(entry.size()));
      // A reader without this extension must not mistake the map and the data for the file.
      name = "./GNUSparseFile.0/" + entry.path().substring(0, Math.min(entry.path().length(), 80));
      extents.add(entry.size(), 0); // GNU tar takes the file's length from the last extent
      map.append(extents.count()).append('\n');
      for (int i = 0; i < extents.count(); i++) {
        map.append(extents.offset(i)).append('\n').append(extents.length(i)).append('\n');
      }
    }
    long size = map.length() + TarHeader.padding(map.length()) + extents.bytes();
    TarHeader header = header(entry, name, size, pax);
    if (!pax.isEmpty()) {
      writeExtended('x', pax);
    }
    if (pax.length() > BUSYBOX_PAX_BYTES_MAX) {
      if (name.length() > TarHeader.NAME.length()) {
        writeExtended('L', name + "\0");
      }
      if (target(entry).length() > TarHeader.LINK.length()) {
        writeExtended('K', target(entry) + "\0");
      }
    }
    write(header, entry.kind().flag);
    writePadded(map);
    for (int i = 0; i < extents.count(); i++) {
      for (long done = 0; done < extents.length(i); ) {
        int length = (int) Math.min(buffer.length, extents.length(i) - done);
        source.read(extents.offset(i) + done, length).get(buffer, 0, length);
        out.write(buffer, 0, length);
        done += length;
      }
    }
    out.write(new byte[TarHeader.padding(size)]);
  }

  public void finish() throws IOException {
    out.write(new byte[2 * TarHeader.BYTES]);
    out.flush();
  }

  private static Extents extents(Entry entry, Content source) throws IOException {
    Extents extents = new Extents();
    for (long end = 0; end < entry.size(); ) {
      long start = source.nextData(end);
      if (start >= entry.size()) {
        break;
      }
      // When the list is almost full, the remaining holes are written as zeros.
      long hole =
          extents.count() < Extents.COUNT_MAX - 2
              ? Math.min(source.nextHole(start), entry.size())
              : entry.size();
      // GNU tar reads each extent in whole blocks.
      start -= start % TarHeader.BYTES;
      end = hole + Math.min(TarHeader.padding(hole), entry.size() - hole);
      extents.add(start, end - start);
    }
    return extents;
  }

  /** Adds a pax record for each value that the header cannot hold. */
  private static TarHeader header(Entry entry, String name, long size, StringBuilder pax) {
    TarHeader header = new TarHeader();
    if (!header.put(TarHeader.NAME, name)) {
      record(pax, "path", name);
    }
    String target = target(entry);
    if (!header.put(TarHeader.LINK, target)) {
      record(pax, "linkpath", target);
    }
    if (!header.put(TarHeader.UID, Integer.toUnsignedLong(entry.uid()))) {
      record(pax, "uid", Integer.toUnsignedString(entry.uid()));
    }
    if (!header.put(TarHeader.GID, Integer.toUnsignedLong(entry.gid()))) {
      record(pax, "gid", Integer.toUnsignedString(entry.gid()));
    }
    if (!header.put(TarHeader.SIZE, size)) {
      record(pax, "size", Long.toString(size));
    }
    if (!header.put(TarHeader.MTIME, entry.seconds()) || entry.nanos() != 0) {
      record(
          pax,
          "mtime",
          BigDecimal.valueOf(entry.seconds())
              .add(BigDecimal.valueOf(entry.nanos(), 9))
              .toPlainString());
    }
    header.put(TarHeader.MODE, entry.mode());
    header.put(TarHeader.MAJOR, entry.major());
    header.put(TarHeader.MINOR, entry.minor());
    entry
        .xattrs()
        .forEach((key, value) ->
            record(
                pax, TarHeader.XATTR_PREFIX + key.replace("%", "%25").replace("=", "%3D"), value));
    return header;
  }

  /** A record starts with its length, which includes the digits of that length. */
  private static void record(StringBuilder pax, String key, String value) {
    int rest = key.length() + value.length() + 3;
    int length = rest + Integer.toString(rest + Integer.toString(rest).length()).length();
    pax.append(length).append(' ').append(key).append('=').append(value).append('\n');
  }

  private static String target(Entry entry) {
    return entry.kind() == Kind.HARD_LINK ? "./" + entry.target() : entry.target();
  }

  private void writeExtended(char type, CharSequence text) throws IOException {
    TarHeader extended = new TarHeader();
    extended.put(TarHeader.NAME, "./PaxHeaders/entry");
    for (TarHeader.Field field : List.of(TarHeader.UID, TarHeader.GID, TarHeader.MTIME)) {
      extended.put(field, 0);
    }
    extended.put(TarHeader.MODE, 0644);
    extended.put(TarHeader.SIZE, text.length());
    write(extended, (byte) type);
    writePadded(text);
  }

  private void write(TarHeader header, byte type) throws IOException {
    header.bytes[TarHeader.TYPE] = type;
    header.put(TarHeader.MAGIC, TarHeader.USTAR);
    header.put(TarHeader.VERSION, "00");
    header.put(TarHeader.CHECKSUM, header.checksum());
    out.write(header.bytes);
  }

  private void writePadded(CharSequence text) throws IOException {
    out.write(text.toString().getBytes(ISO_8859_1));
    out.write(new byte[TarHeader.padding(text.length())]);
  }
}
