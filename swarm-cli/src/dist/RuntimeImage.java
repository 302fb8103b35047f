import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Builds the distribution's minimal Java runtime with jlink. */
final class RuntimeImage {
  /**
   * The JDK modules that the client, the daemon and their libraries use, including by reflection.
   */
  private static final String MODULES =
      String.join(
          ",",
          "java.base",
          "java.compiler",
          "java.instrument",
          "java.logging",
          "java.management",
          "java.naming",
          "java.net.http",
          "java.security.jgss",
          "java.security.sasl",
          "java.sql",
          "java.xml",
          "jdk.jfr",
          "jdk.management",
          "jdk.naming.dns",
          "jdk.net",
          "jdk.unsupported",
          "jdk.zipfs");

  /**
   * Matches security providers beyond the five in {@code java.base}. The JVM searches the class
   * path for a missing one, which loads 600 Bouncy Castle classes before the first handshake.
   */
  private static final String OTHER_PROVIDER = "security\\.provider\\.(?![1-5]=).*";

  /** Identifies the JDK that supplies the modules. */
  private final String origin;

  private final List<String> options;

  private RuntimeImage(String origin, List<String> options) {
    this.origin = origin;
    this.options = options;
  }

  static RuntimeImage ofThisJdk() {
    return new RuntimeImage(
        Runtime.version() + " " + System.getProperty("java.home"), List.of("--strip-debug"));
  }

  static RuntimeImage ofArm64(Path jmods) throws IOException {
    Path base = jmods.resolve("java.base.jmod");
    if (!Files.isRegularFile(base) || !isLinuxArm64(base)) {
      throw new IOException(
          ("cannot build for arm64: %s has no java.base.jmod for Linux on arm64; set arm64.jmods"
                  + " to the jmods directory of such a JDK %d")
              .formatted(jmods.toAbsolutePath(), Runtime.version().feature()));
    }
    return new RuntimeImage(
        base.toRealPath() + " " + Files.size(base) + " " + Files.getLastModifiedTime(base),
        List.of(
            "--module-path=" + jmods,
            // --strip-debug calls this machine's objcopy, which may not read arm64 files.
            "--strip-java-debug-attributes",
            "--exclude-files=**.debuginfo"));
  }

  private static boolean isLinuxArm64(Path base) throws IOException {
    try (ZipFile jmod = new ZipFile(base.toFile())) {
      ZipEntry java = jmod.getEntry("bin/java");
      return java != null
          && ElfFile.parse(ByteBuffer.wrap(jmod.getInputStream(java).readAllBytes()))
              .filter(ElfFile::isArm64)
              .isPresent();
    }
  }

  /** Builds the runtime, unless it has already been built from the same JDK. */
  void link(Path runtime) throws IOException {
    Path mark = runtime.resolve("made-by");
    String wanted = origin + " " + MODULES;
    if (Files.exists(mark) && Files.readString(mark).equals(wanted)) {
      return;
    }
    Assemble.delete(runtime);
    ToolProvider jlink =
        ToolProvider.findFirst("jlink")
            .orElseThrow(() -> new IllegalStateException("this JDK has no jlink"));
    List<String> arguments = new ArrayList<>(options);
    arguments.addAll(List.of("--no-man-pages", "--no-header-files", "--compress=zip-6"));
    arguments.addAll(List.of("--add-modules", MODULES, "--output", runtime.toString()));
    int code = jlink.run(System.out, System.err, arguments.toArray(String[]::new));
    if (code != 0) {
      throw new IllegalStateException("jlink failed with " + code);
    }
    shorten(runtime.resolve("conf/security/java.security"));
    Files.writeString(mark, wanted);
  }

  /**
   * Removes comments (90% of the file) and unused providers, because the file is read at startup.
   */
  private static void shorten(Path properties) throws IOException {
    List<String> lines = Files.readAllLines(properties, StandardCharsets.ISO_8859_1);
    lines.removeIf(line -> line.isBlank() || line.startsWith("#") || line.matches(OTHER_PROVIDER));
    Files.write(properties, lines, StandardCharsets.ISO_8859_1);
  }
}
