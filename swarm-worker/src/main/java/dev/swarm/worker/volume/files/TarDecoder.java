package dev.swarm.worker.volume.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import dev.swarm.host.tar.Extents;
import dev.swarm.host.tar.TarHeader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the v7, ustar, GNU and pax formats, with all four of GNU tar's forms of sparse files. */
final class TarDecoder {
  private static final Pattern TIME = Pattern.compile("-?[0-9]{1,18}(\\.[0-9]{0,30})?");
  private static final Set<String> GLOBAL_KEYS = Set.of("uid", "gid", "mtime");

  private static final byte[] ZERO_PAGE = new byte[4096];

  private final DataInputStream in;
  private final TreeWriter writer;
  private final byte[] buffer = new byte[Linux.BUFFER_BYTES];
  private final Map<String, String> globals = new HashMap<>();

  // What extended headers have said about the next member.
  private final Map<String, String> pax = new HashMap<>();
  private Extents extents = new Extents();
  private long extendedBytes;

  /** The previous member, if it seems to hold macOS's metadata of the next. */
  private @Nullable Sidecar sidecar;

  private record Sidecar(Entry entry, String describedPath) {}

  TarDecoder(InputStream in, TreeWriter writer) {
    this.in = new DataInputStream(new BufferedInputStream(in, Linux.BUFFER_BYTES));
    this.writer = writer;
  }

  void extract() throws IOException {
    for (TarHeader header = readBlock(); !header.isZero(); header = readBlock()) {
      if (header.number(TarHeader.CHECKSUM) != header.checksum()) {
        throw header.damaged();
      }
      switch (header.bytes[TarHeader.TYPE]) {
        case 'x' -> parsePax(readExtended(header), false);
        case 'g' -> parsePax(readExtended(header), true);
        case 'L' -> pax.put("path", TarHeader.untilNul(readExtended(header)));
        case 'K' -> pax.put("linkpath", TarHeader.untilNul(readExtended(header)));
        case 'V' -> readExtended(header); // the archive's label
        default -> {
          extractMember(header);
          pax.clear();
          extents = new Extents();
          extendedBytes = 0;
        }
      }
    }
    if (!pax.isEmpty() || !readBlock().isZero()) {
      throw TarHeader.malformed("a header is missing");
    }
    // The producer may still be writing padding, or may report a failure at the end of the stream.
    while (in.read(buffer) >= 0) {
      Linux.checkInterrupt();
    }
  }

  private void extractMember(TarHeader header) throws IOException {
    byte type = header.bytes[TarHeader.TYPE];
    String prefix =
        header.text(TarHeader.MAGIC).equals(TarHeader.USTAR) ? header.text(TarHeader.PREFIX) : "";
    String name =
        pax.getOrDefault(
            "GNU.sparse.name",
            pax.getOrDefault("path", prefix + "/" + header.text(TarHeader.NAME)));
    Kind kind =
        switch (type) {
          case 0, '0', '7', 'S' -> name.endsWith("/") ? Kind.DIRECTORY : Kind.FILE;
          case 'D' -> Kind.DIRECTORY; // of an incremental archive
          default -> Kind.ofFlag(type);
        };
    long stored =
        type == '1' || type == '5' ? 0 : number("size", header, TarHeader.SIZE, Long.MAX_VALUE);
    if (sidecar != null && normalize(sidecar.describedPath).equals(normalize(name))) {
      writer.remove(sidecar.entry);
    }
    sidecar = null;
    if (kind == Kind.FILE) {
      extractFile(header, name, stored);
    } else {
      Entry entry = entry(header, name, kind, 0);
      writer.create(entry);
      if (kind == Kind.DIRECTORY) {
        writer.deferMetadata(entry);
      }
      for (long rest = stored; rest > 0; rest -= buffer.length) {
        Linux.checkInterrupt();
        in.readFully(buffer, 0, (int) Math.min(rest, buffer.length));
      }
    }
    in.readFully(buffer, 0, TarHeader.padding(stored));
  }

  private void extractFile(TarHeader header, String name, long stored) throws IOException {
    long size = stored;
    long mapBytes = 0;
    if (header.bytes[TarHeader.TYPE] == 'S') {
      size = header.number(TarHeader.GNU_REAL_SIZE);
      readGnuMap(header);
    } else if (pax.containsKey("GNU.sparse.major")) {
      if (!"1".equals(pax.get("GNU.sparse.major"))) {
        throw TarHeader.malformed("a sparse file has an unknown format");
      }
      size = decimal(pax.get("GNU.sparse.realsize"));
      mapBytes = readPaxMap();
    } else if (pax.containsKey("GNU.sparse.size")) {
      size = decimal(pax.get("GNU.sparse.size"));
    } else {
      extents.add(0, stored);
    }
    if (mapBytes + extents.bytes() != stored) {
      throw TarHeader.malformed(
          "the map of the sparse file " + Entry.quote(name) + " does not match its data");
    }
    Entry entry = entry(header, name, Kind.FILE, size);
    boolean zerosAreHoles = TarHeader.SPARSE_COMMENT.equals(pax.get("comment"));
    int step = zerosAreHoles ? ZERO_PAGE.length : buffer.length;
    try (TreeWriter.Target target = writer.createFile(entry)) {
      for (int i = 0; i < extents.count(); i++) {
        for (long done = 0; done < extents.length(i); ) {
          int length = (int) Math.min(step, extents.length(i) - done);
          in.readFully(buffer, 0, length);
          Linux.checkInterrupt();
          if (!zerosAreHoles || !Arrays.equals(buffer, 0, length, ZERO_PAGE, 0, length)) {
            target.write(extents.offset(i) + done, buffer, length);
          }
          done += length;
        }
      }
      target.finish();
    }
    sidecar =
        AppleDouble.describedPath(header, entry, buffer)
            .map(path -> new Sidecar(entry, path))
            .orElse(null);
  }

  private Entry entry(TarHeader header, String name, Kind kind, long size) throws IOException {
    String target = pax.getOrDefault("linkpath", header.text(TarHeader.LINK));
    String mtime = pax.getOrDefault("mtime", globals.get("mtime"));
    if (mtime != null && !TIME.matcher(mtime).matches()) {
      throw TarHeader.malformed(Entry.quote(name) + " has an invalid time");
    }
    BigDecimal time =
        mtime == null ? BigDecimal.valueOf(header.number(TarHeader.MTIME)) : new BigDecimal(mtime);
    BigDecimal seconds = time.setScale(0, RoundingMode.FLOOR);
    SortedMap<String, String> xattrs = PaxAttributes.of(pax, name);
    boolean device = kind == Kind.CHARACTER_DEVICE || kind == Kind.BLOCK_DEVICE;
    return new Entry(
        normalize(name),
        kind,
        PosixAcl.withMask(
            (int) header.number(TarHeader.MODE), xattrs.getOrDefault(PosixAcl.ACCESS, "")),
        (int) number("uid", header, TarHeader.UID, 0xffffffffL),
        (int) number("gid", header, TarHeader.GID, 0xffffffffL),
        seconds.longValue(),
        time.subtract(seconds).movePointRight(9).intValue(),
        size,
        device ? (int) number("SCHILY.devmajor", header, TarHeader.MAJOR, Integer.MAX_VALUE) : 0,
        device ? (int) number("SCHILY.devminor", header, TarHeader.MINOR, Integer.MAX_VALUE) : 0,
        kind == Kind.HARD_LINK ? normalize(target) : target,
        xattrs);
  }

  /** Makes an absolute name relative, as GNU tar does. The writer rejects "..". */
  private static String normalize(String name) throws IOException {
    if (name.length() > Entry.DEPTH_MAX * 257) {
      throw TarHeader.malformed("the name " + Entry.quote(name) + " is too long");
    }
    List<String> parts = new ArrayList<>(Arrays.asList(name.split("/")));
    parts.removeIf(part -> part.isEmpty() || part.equals("."));
    return String.join("/", parts);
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

  /** The header holds 4 extents and each further block 21, followed by a flag for another block. */
  private void readGnuMap(TarHeader header) throws IOException {
    TarHeader block = header;
    for (int at = 386, count = 4; ; at = 0, count = 21, block = readBlock()) {
      for (int i = 0; i < count; i++, at += 24) {
        if (block.bytes[at + 12] != 0) {
          extents.add(
              block.number(new TarHeader.Field(at, 12)),
              block.number(new TarHeader.Field(at + 12, 12)));
        }
      }
      if (block.bytes[at] == 0) {
        return;
      }
    }
  }

  /** Reads the lines that precede a sparse file's data, and returns their padded length. */
  private long readPaxMap() throws IOException {
    String count = readLine();
    long bytes = count.length() + 1L;
    for (long i = decimal(count); i > 0; i--) {
      String offset = readLine();
      String length = readLine();
      extents.add(decimal(offset), decimal(length));
      bytes += offset.length() + length.length() + 2;
    }
    in.readFully(buffer, 0, TarHeader.padding(bytes));
    return bytes + TarHeader.padding(bytes);
  }

  private String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    for (int next = in.readUnsignedByte(); next != '\n'; next = in.readUnsignedByte()) {
      if (line.append((char) next).length() > 20) {
        throw TarHeader.malformed("a sparse file has an invalid map");
      }
    }
    return line.toString();
  }

  private TarHeader readBlock() throws IOException {
    Linux.checkInterrupt();
    TarHeader block = new TarHeader();
    if (in.readNBytes(block.bytes, 0, TarHeader.BYTES) < TarHeader.BYTES) {
      throw block.otherFormat().orElseGet(EOFException::new);
    }
    return block;
  }

  private long number(String key, TarHeader header, TarHeader.Field field, long max)
      throws IOException {
    String text = pax.getOrDefault(key, globals.get(key));
    long number = text == null ? header.number(field) : decimal(text);
    if (number < 0 || number > max) {
      throw TarHeader.malformed("a member's " + key + " is out of range");
    }
    return number;
  }

  private static long decimal(@Nullable String text) throws IOException {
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
