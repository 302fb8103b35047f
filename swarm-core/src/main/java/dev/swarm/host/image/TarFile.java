package dev.swarm.host.image;

import dev.swarm.host.LargeTemporaryFiles;
import dev.swarm.host.tar.TarHeader;
import dev.swarm.host.tar.TarMember;
import dev.swarm.host.tar.TarReader;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.EOFException;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.nio.channels.Channels;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/** Reads the files of an image's tar archive in any order, and skips the others. */
final class TarFile implements Closeable {
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int ENTRIES_MAX = 100_000;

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
    TarReader reader = TarReader.ignoringChecksums(Channels.newInputStream(channel.position(0)));
    for (int entries = 0; entries < ENTRIES_MAX; entries++) {
      try {
        Optional<TarMember> member = reader.next();
        if (member.isEmpty()) {
          return;
        }
        add(member.get());
      } catch (EOFException e) {
        throw invalid("ends too early");
      } catch (InterruptedIOException | ClosedChannelException e) {
        throw e;
      } catch (IOException e) {
        throw new IOException(invalid("is not a tar file").getMessage(), e);
      }
    }
    throw invalid("has too many files");
  }

  /** Records where a member's data is, and skips the data. */
  private void add(TarMember member) throws IOException {
    FilePart data = new FilePart(channel, channel.position(), member.storedBytes());
    if (data.size() > channel.size() - data.offset()) {
      throw new EOFException();
    }
    String name = normalized(member.name());
    switch (member.type()) {
      case 0, '0' -> files.put(name, data);
      case '1' -> links.put(name, normalized(member.linkTarget()));
      // Docker links a layer that an image has twice.
      case '2' -> links.put(name, normalized(name + "/../" + member.linkTarget()));
      default -> {}
    }
    channel.position(data.offset() + data.size() + TarHeader.padding(data.size()));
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
