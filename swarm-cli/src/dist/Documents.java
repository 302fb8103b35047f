import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.GZIPOutputStream;

/** Generates the distribution's man pages, shell completion scripts and Debian changelog. */
final class Documents {
  private static final Map<String, String> COMPLETIONS =
      Map.of(
          "bash", "bash-completion/completions/swarm",
          "zsh", "zsh/vendor-completions/_swarm",
          "fish", "fish/vendor_completions.d/swarm.fish");

  /** The offset of the gzip header's XFL field, and its value for maximum compression. */
  private static final int EXTRA_FLAGS_AT = 8;

  private static final byte SLOWEST = 2;

  private Documents() {}

  /**
   * Writes the man pages and completion scripts.
   *
   * @param classPath the client's class path
   * @param share the output folder, laid out like {@code /usr/share}
   */
  static void write(String classPath, Path share) throws Exception {
    Path pages = Files.createDirectories(share.resolve("man/man1"));
    run(java(classPath, "dev.swarm.cli.client.command.Manual", pages.toString()), pages);
    List<Path> written;
    try (Stream<Path> files = Files.list(pages)) {
      written = files.filter(file -> file.toString().endsWith(".1")).toList();
    }
    for (Path page : written) {
      Files.write(page.resolveSibling(page.getFileName() + ".gz"), gzip(Files.readAllBytes(page)));
      Files.delete(page);
    }
    for (Map.Entry<String, String> completion : COMPLETIONS.entrySet()) {
      Path script = share.resolve(completion.getValue());
      Files.createDirectories(script.getParent());
      run(java(classPath, "dev.swarm.cli.Main", "completion", completion.getKey()), script);
    }
  }

  /** Uses this JDK, because the distribution's runtime may be for another platform. */
  private static List<String> java(String classPath, String... arguments) {
    String java = System.getProperty("java.home") + "/bin/java";
    return Stream.concat(
            Stream.of(java, "-XX:TieredStopAtLevel=1", "-cp", classPath), Stream.of(arguments))
        .toList();
  }

  /** Writes the changelog that Debian requires, listing only this version. */
  static void changelog(Path template, String version, Instant time, Path folder)
      throws IOException {
    String written = DateTimeFormatter.RFC_1123_DATE_TIME.format(time.atOffset(ZoneOffset.UTC));
    String text =
        Files.readString(template)
            .replace("@VERSION@", version.replace('-', '~').toLowerCase(Locale.ROOT))
            .replace("@TIME@", written.replace("GMT", "+0000"));
    Files.createDirectories(folder);
    Files.write(folder.resolve("changelog.gz"), gzip(text.getBytes(StandardCharsets.UTF_8)));
  }

  /**
   * @param out the file for the command's output; ignored if it is a folder
   */
  private static void run(List<String> command, Path out) throws Exception {
    ProcessBuilder process =
        new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT);
    if (!Files.isDirectory(out)) {
      process.redirectOutput(out.toFile());
    }
    int code = process.start().waitFor();
    if (code != 0) {
      throw new IllegalStateException(String.join(" ", command) + " ended with " + code);
    }
  }

  /** Compresses without a timestamp, so that the output is reproducible. */
  static byte[] gzip(byte[] text) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try (GZIPOutputStream zip =
        new GZIPOutputStream(out) {
          {
            def.setLevel(Deflater.BEST_COMPRESSION);
          }
        }) {
      zip.write(text);
    }
    byte[] bytes = out.toByteArray();
    bytes[EXTRA_FLAGS_AT] = SLOWEST;
    return bytes;
  }
}
