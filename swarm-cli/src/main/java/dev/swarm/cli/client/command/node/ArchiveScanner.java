package dev.swarm.cli.client.command.node;

import dev.swarm.core.install.setup.Distribution;
import dev.swarm.core.install.setup.Distribution.Format;
import dev.swarm.host.tar.TarHeader;
import dev.swarm.host.tar.TarMember;
import dev.swarm.host.tar.TarReader;
import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/** Reads a distribution's version and platform from its files, without external programs. */
final class ArchiveScanner {
  private static final Pattern DAEMON_JAR =
      Pattern.compile("lib/daemon/swarm-cli-(\\d[\\w.+~-]*)\\.jar");
  private static final Pattern GLIBC_SYMBOL = Pattern.compile("GLIBC_2\\.(\\d{1,4})[.\0]");
  private static final Pattern TAR_ROOT = Pattern.compile("[^/]+/");
  private static final Pattern DEB_ROOT = Pattern.compile("(?:\\./)?usr/lib/swarm/");
  private static final String JAVA = "runtime/bin/java";
  private static final String AR_MAGIC = "!<arch>\n";
  private static final int AR_HEADER_BYTES = 60;
  private static final String ELF_MAGIC = "\177ELF";
  private static final int ELF_MACHINE_OFFSET = 18;
  private static final int BUFFER_BYTES = 64 << 10;

  /** The linker puts the names of symbol versions near the start of a binary. */
  private static final int BINARY_PREFIX_BYTES = 4 << 20;

  private final List<String> missing =
      new ArrayList<>(List.of("bin/swarm", JAVA, "systemd/swarm.service", "systemd/swarm.socket"));
  private String version = "";
  private String cpu = "";
  private int glibcMinor;
  private long bytes;

  private ArchiveScanner() {}

  /** Reads a .tar.gz or .deb file, and verifies the checksum of its compressed data. */
  static Distribution scanArchive(String name, InputStream file) throws IOException {
    InputStream in = new BufferedInputStream(file, BUFFER_BYTES);
    in.mark(AR_MAGIC.length());
    boolean isPackage = read(in, AR_MAGIC.length()).equals(AR_MAGIC);
    if (isPackage) {
      skipToPackageData(in);
    } else {
      in.reset();
    }
    ArchiveScanner scanner = new ArchiveScanner();
    try (InputStream tar = new GZIPInputStream(in, BUFFER_BYTES)) {
      scanner.scanTar(tar, isPackage ? DEB_ROOT : TAR_ROOT);
      tar.transferTo(OutputStream.nullOutputStream());
      in.transferTo(OutputStream.nullOutputStream());
    }
    return scanner.result(name, isPackage ? Format.DEB : Format.TAR);
  }

  static Distribution scanInstallation(String name, Path home) throws IOException {
    ArchiveScanner scanner = new ArchiveScanner();
    try (Stream<Path> all = Files.walk(home, FileVisitOption.FOLLOW_LINKS)) {
      for (Path file : all.filter(Files::isRegularFile).toList()) {
        try (InputStream in = Files.newInputStream(file)) {
          scanner.scanFile(home.relativize(file).toString(), in, Files.size(file));
        }
      }
    }
    return scanner.result(name, Format.TAR);
  }

  private static void skipToPackageData(InputStream in) throws IOException {
    while (true) {
      String header = read(in, AR_HEADER_BYTES);
      if (header.length() < AR_HEADER_BYTES) {
        throw new EOFException();
      }
      if (header.startsWith("data.tar.gz")) {
        return;
      }
      String digits = header.substring(48, 58).strip();
      if (header.startsWith("data.tar") || !digits.matches("\\d+")) {
        throw new IOException("the package has no data.tar.gz");
      }
      long size = Long.parseLong(digits);
      in.skipNBytes(size + size % 2);
    }
  }

  private void scanTar(InputStream tar, Pattern root) throws IOException {
    TarReader reader = new TarReader(tar);
    for (Optional<TarMember> next = reader.next(); next.isPresent(); next = reader.next()) {
      long size = next.get().storedBytes();
      String path = next.get().name();
      Matcher prefix = root.matcher(path);
      int consumed = prefix.lookingAt() ? scanFile(path.substring(prefix.end()), tar, size) : 0;
      tar.skipNBytes(size - consumed + TarHeader.padding(size));
    }
  }

  /** Returns the number of bytes that it has read. */
  private int scanFile(String path, InputStream content, long size) throws IOException {
    missing.remove(path);
    bytes += size;
    Matcher jar = DAEMON_JAR.matcher(path);
    if (jar.matches()) {
      version = jar.group(1);
    }
    if (!path.equals(JAVA) && !path.endsWith(".so")) {
      return 0;
    }
    String binary = read(content, (int) Math.min(size, BINARY_PREFIX_BYTES));
    if (binary.startsWith(ELF_MAGIC) && binary.length() > ELF_MACHINE_OFFSET) {
      if (path.startsWith("runtime/")) {
        cpu = cpuName(binary.charAt(ELF_MACHINE_OFFSET));
      }
      for (Matcher symbol = GLIBC_SYMBOL.matcher(binary); symbol.find(); ) {
        glibcMinor = Math.max(glibcMinor, Integer.parseInt(symbol.group(1)));
      }
    }
    return binary.length();
  }

  /** Returns a name that {@code HostPlatform} uses. */
  private static String cpuName(int elfMachine) {
    return switch (elfMachine) {
      case 21 -> "ppc64le";
      case 62 -> "amd64";
      case 183 -> "arm64";
      case 243 -> "riscv64";
      default -> "an unknown CPU";
    };
  }

  private Distribution result(String name, Format format) throws IOException {
    if (!missing.isEmpty()) {
      throw new IOException("it lacks " + missing.getFirst());
    }
    if (version.isEmpty() || cpu.isEmpty()) {
      throw new IOException("it lacks the daemon or its Java runtime");
    }
    return new Distribution(name, format, version, cpu, glibcMinor, Math.ceilDiv(bytes, 1 << 20));
  }

  private static String read(InputStream in, int length) throws IOException {
    return new String(in.readNBytes(length), StandardCharsets.ISO_8859_1);
  }
}
