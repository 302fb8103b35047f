package dev.swarm.worker.network.dns;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The host's resolv.conf, which is read again when it changes. Thread-safe. */
final class ResolvConf {
  private record Cached(FileTime modified, DnsSettings settings) {}

  private final Path file;
  private volatile Cached cached = new Cached(FileTime.fromMillis(-1), DnsSettings.NONE);

  ResolvConf(Path file) {
    this.file = file;
  }

  /** Returns empty settings if the file cannot be read. */
  DnsSettings get() {
    try {
      FileTime modified = Files.getLastModifiedTime(file);
      Cached before = cached;
      if (before.modified().equals(modified)) {
        return before.settings();
      }
      // Comments may be in any encoding; addresses are ASCII.
      DnsSettings settings = parse(Files.readAllLines(file, StandardCharsets.ISO_8859_1));
      cached = new Cached(modified, settings);
      return settings;
    } catch (IOException e) {
      return DnsSettings.NONE;
    }
  }

  static DnsSettings parse(List<String> lines) {
    List<String> servers = new ArrayList<>();
    List<String> options = new ArrayList<>();
    for (String line : lines) {
      List<String> words = List.of(line.strip().split("\\s+"));
      String keyword = words.getFirst().toLowerCase(Locale.ROOT);
      if (keyword.equals("nameserver") && words.size() > 1) {
        servers.add(words.get(1));
      } else if (keyword.equals("options")) {
        words.stream()
            .skip(1)
            .takeWhile(word -> !word.startsWith("#") && !word.startsWith(";"))
            .forEach(options::add);
      }
    }
    return DnsSettings.of(servers, options);
  }
}
