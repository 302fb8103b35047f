package dev.swarm.worker.os.files;

import static dev.swarm.host.tar.TarReader.decimal;

import dev.swarm.host.tar.Entry;
import dev.swarm.host.tar.Entry.Kind;
import dev.swarm.host.tar.Extents;
import dev.swarm.host.tar.TarHeader;
import dev.swarm.host.tar.TarMember;
import dev.swarm.host.tar.TarReader;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Extracts a tar archive, with all four of GNU tar's forms of sparse files. */
final class TarDecoder {
  private static final Pattern TIME = Pattern.compile("-?[0-9]{1,18}(\\.[0-9]{0,30})?");

  private static final byte[] ZERO_PAGE = new byte[4096];

  private final DataInputStream in;
  private final TarReader reader;
  private final TreeWriter writer;
  private final byte[] buffer = new byte[Linux.BUFFER_BYTES];

  /** The previous member, if it seems to hold macOS's metadata of the next. */
  private @Nullable Sidecar sidecar;

  private record Sidecar(Entry entry, String describedPath) {}

  TarDecoder(InputStream in, TreeWriter writer) {
    this.in = new DataInputStream(new BufferedInputStream(in, Linux.BUFFER_BYTES));
    this.reader = new TarReader(this.in);
    this.writer = writer;
  }

  void extract() throws IOException {
    for (Optional<TarMember> next = reader.next(); next.isPresent(); next = reader.next()) {
      extractMember(next.get());
    }
    if (!reader.readBlock().isZero()) {
      throw TarHeader.malformed("a header is missing");
    }
    // The producer may still be writing padding, or may report a failure at the end of the stream.
    while (in.read(buffer) >= 0) {
      Linux.checkInterrupt();
    }
  }

  private void extractMember(TarMember member) throws IOException {
    byte type = member.type();
    String name = member.name();
    Kind kind =
        switch (type) {
          case 0, '0', '7', 'S' -> name.endsWith("/") ? Kind.DIRECTORY : Kind.FILE;
          case 'D' -> Kind.DIRECTORY; // of an incremental archive
          default -> Kind.ofFlag(type);
        };
    long stored = member.storedBytes();
    if (sidecar != null && normalize(sidecar.describedPath).equals(normalize(name))) {
      writer.remove(sidecar.entry);
    }
    sidecar = null;
    if (kind == Kind.FILE) {
      extractFile(member, name, stored);
    } else {
      Entry entry = entry(member, name, kind, 0);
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

  private void extractFile(TarMember member, String name, long stored) throws IOException {
    TarHeader header = member.header();
    Map<String, String> pax = member.pax();
    Extents extents = member.extents();
    long size = stored;
    long mapBytes = 0;
    if (header.bytes[TarHeader.TYPE] == 'S') {
      size = header.number(TarHeader.GNU_REAL_SIZE);
      readGnuMap(header, extents);
    } else if (pax.containsKey("GNU.sparse.major")) {
      if (!"1".equals(pax.get("GNU.sparse.major"))) {
        throw TarHeader.malformed("a sparse file has an unknown format");
      }
      size = decimal(pax.get("GNU.sparse.realsize"));
      mapBytes = readPaxMap(extents);
    } else if (pax.containsKey("GNU.sparse.size")) {
      size = decimal(pax.get("GNU.sparse.size"));
    } else {
      extents.add(0, stored);
    }
    if (mapBytes + extents.bytes() != stored) {
      throw TarHeader.malformed(
          "the map of the sparse file " + Entry.quote(name) + " does not match its data");
    }
    Entry entry = entry(member, name, Kind.FILE, size);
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

  private static Entry entry(TarMember member, String name, Kind kind, long size)
      throws IOException {
    TarHeader header = member.header();
    String target = member.linkTarget();
    String mtime = member.extended("mtime");
    if (mtime != null && !TIME.matcher(mtime).matches()) {
      throw TarHeader.malformed(Entry.quote(name) + " has an invalid time");
    }
    BigDecimal time =
        mtime == null ? BigDecimal.valueOf(header.number(TarHeader.MTIME)) : new BigDecimal(mtime);
    BigDecimal seconds = time.setScale(0, RoundingMode.FLOOR);
    SortedMap<String, String> xattrs = PaxAttributes.of(member.pax(), name);
    boolean device = kind == Kind.CHARACTER_DEVICE || kind == Kind.BLOCK_DEVICE;
    return new Entry(
        normalize(name),
        kind,
        PosixAcl.withMask(
            (int) header.number(TarHeader.MODE), xattrs.getOrDefault(PosixAcl.ACCESS, "")),
        (int) member.number("uid", TarHeader.UID, 0xffffffffL),
        (int) member.number("gid", TarHeader.GID, 0xffffffffL),
        seconds.longValue(),
        time.subtract(seconds).movePointRight(9).intValue(),
        size,
        device ? (int) member.number("SCHILY.devmajor", TarHeader.MAJOR, Integer.MAX_VALUE) : 0,
        device ? (int) member.number("SCHILY.devminor", TarHeader.MINOR, Integer.MAX_VALUE) : 0,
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

  /** The header holds 4 extents and each further block 21, followed by a flag for another block. */
  private void readGnuMap(TarHeader header, Extents extents) throws IOException {
    TarHeader block = header;
    for (int at = 386, count = 4; ; at = 0, count = 21, block = reader.readBlock()) {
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
  private long readPaxMap(Extents extents) throws IOException {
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
}
