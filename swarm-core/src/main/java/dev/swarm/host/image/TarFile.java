package dev.swarm.host.image;

import dev.swarm.host.internal.LargeTemporaryFiles;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Reads the files of an image's tar archive in any order, and skips the others. */
final class TarFile implements Closeable {
  private static final int BLOCK = 512;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int ENTRIES_MAX = 100_000;
  private static final Pattern PAX_SIZE = Pattern.compile("(?m)^\\d+ size=(\\d{1,18})$");

  /** Fills a temporary file. */
  interface Filler {
    void fill(FileChannel file) throws IOException;
  }

  private final FileChannel channel;
  private final Map<String, FilePart> files = new HashMap<>();
  private final Map<String, String> links = new HashMap<>();

  private TarFile(FileChannel channel, Filler filler) throws IOException {
    this.channel = channel;
    try {
      filler.fill(channel);
      index();
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  static TarFile open(Path file) throws IOException {
    try (InputStream raw = new FileInputStream(file.toFile());
        InputStream in = uncompressed(raw)) {
      return Files.isRegularFile(file) && !(in instanceof GZIPInputStream)
          ? new TarFile(FileChannel.open(file), channel -> {})
          : temporary(
              LargeTemporaryFiles.create("swarm-image", ".tar"),
              copy -> in.transferTo(Channels.newOutputStream(copy)));
    }
  }

  static TarFile temporary(Path file, Filler filler) throws IOException {
    try {
      return new TarFile(FilePart.temporary(file), filler);
    } catch (IOException e) {
      throw LargeTemporaryFiles.explain(e);
    }
  }

  /** Undoes gzip, if the data has it. */
  static InputStream uncompressed(InputStream data) throws IOException {
    BufferedInputStream in = new BufferedInputStream(data);
    return isGzip(in) ? new GZIPInputStream(in, BUFFER_BYTES) : in;
  }

  static boolean isGzip(BufferedInputStream in) throws IOException {
    in.mark(4);
    String magic = HexFormat.of().formatHex(in.readNBytes(4));
    in.reset();
    if (magic.equals("28b52ffd")) {
      throw new ZipException(
          "cannot read an image that is compressed with zstd: build or save it with gzip or without"
              + " compression");
    }
    return magic.startsWith("1f8b08");
  }

  private void index() throws IOException {
    long offset = 0;
    String pax = "";
    for (int entries = 0; entries < ENTRIES_MAX; entries++) {
      byte[] header = new FilePart(channel, offset, BLOCK).read().readAllBytes();
      if (header[0] == 0) {
        return;
      }
      Matcher large = PAX_SIZE.matcher(pax);
      FilePart member =
          new FilePart(
              channel,
              offset + BLOCK,
              large.find() ? Long.parseLong(large.group(1)) : size(header));
      String name = normalized(field(header, 0, 100));
      pax = "";
      switch (header[156]) {
        case 0, '0' -> files.put(name, member);
        case '1' -> links.put(name, normalized(field(header, 157, 100)));
        // Docker links a layer that an image has twice.
        case '2' -> links.put(name, normalized(name + "/../" + field(header, 157, 100)));
        case 'x' ->
            pax = new String(member.read().readNBytes(BUFFER_BYTES), StandardCharsets.UTF_8);
        default -> {}
      }
      offset = member.offset() + Math.ceilDiv(member.size(), BLOCK) * BLOCK;
    }
    throw invalid("has too many files");
  }

  private static long size(byte[] header) throws IOException {
    if (header[124] == (byte) 0x80 && header[128] == 0) {
      return ByteBuffer.wrap(header).getLong(128); // GNU tar's form for 8 GiB or more
    }
    String octal = field(header, 124, 12).strip();
    if (!octal.matches("[0-7]+")) {
      throw invalid("is not a tar file");
    }
    return Long.parseLong(octal, 8);
  }

  private static String field(byte[] header, int offset, int length) {
    return new String(header, offset, length, StandardCharsets.UTF_8).split("\0", 2)[0];
  }

  private static String normalized(String path) {
    Deque<String> parts = new ArrayDeque<>();
    for (String part : path.split("/", -1)) {
      switch (part) {
        case "", "." -> {}
        case ".." -> parts.pollLast();
        default -> parts.add(part);
      }
    }
    return String.join("/", parts);
  }

  static IOException invalid(String problem) {
    return new IOException(
        "the image's archive " + problem + ": a push needs the complete output of 'docker save'");
  }

  Optional<FilePart> find(String path) {
    String name = normalized(path);
    return Optional.ofNullable(files.get(links.getOrDefault(name, name)));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
