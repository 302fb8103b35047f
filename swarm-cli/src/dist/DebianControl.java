import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes the Debian package's control files, with the libraries that its binaries need. These vary
 * with the JDK's vendor. {@code dpkg-shlibdeps} would need the target's libraries installed.
 */
final class DebianControl {
  private static final Pattern GLIBC =
      Pattern.compile("(ld-linux.*|lib(c|dl|m|pthread|resolv|rt|util))\\.so\\.\\d+");

  private static final Map<String, String> PACKAGES =
      Map.of(
          "libatomic.so.1", "libatomic1",
          "libgcc_s.so.1", "libgcc-s1",
          "libstdc++.so.6", "libstdc++6",
          "libz.so.1", "zlib1g");

  private DebianControl() {}

  static void write(Path templates, Path home, Path output) throws IOException {
    String libraries = String.join(", ", dependencies(home));
    System.out.println("The distribution needs " + libraries);
    Files.createDirectories(output);
    try (DirectoryStream<Path> files = Files.newDirectoryStream(templates)) {
      for (Path template : files) {
        Files.writeString(
            output.resolve(template.getFileName()),
            Files.readString(template).replace("@LIBRARIES@", libraries));
      }
    }
  }

  private static Set<String> dependencies(Path home) throws IOException {
    List<Path> files;
    try (Stream<Path> paths = Files.walk(home)) {
      files = paths.filter(Files::isRegularFile).toList();
    }
    List<ElfFile> binaries = new ArrayList<>();
    for (Path file : files) {
      try (FileChannel channel = FileChannel.open(file)) {
        ElfFile.parse(channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size()))
            .ifPresent(binaries::add);
      }
    }
    Set<String> libraries = new TreeSet<>();
    binaries.forEach(binary -> libraries.addAll(binary.neededLibraries()));
    files.forEach(bundled -> libraries.remove(bundled.getFileName().toString()));
    libraries.removeIf(GLIBC.asMatchPredicate());

    Set<String> packages = new TreeSet<>(Set.of("libc6 (>= " + glibcVersion(binaries) + ")"));
    for (String library : libraries) {
      if (PACKAGES.containsKey(library)) {
        packages.add(PACKAGES.get(library));
      } else {
        // Not an error, because the archive still runs on systems like the one that built it.
        System.out.printf(
            "[WARNING] The Debian package does not declare %s, which its binaries need: add the"
                + " library to DebianControl.java, or build with Temurin.%n",
            library);
      }
    }
    return packages;
  }

  private static Version glibcVersion(List<ElfFile> binaries) {
    return binaries.stream()
        .flatMap(binary -> binary.neededVersions().stream())
        .map(name -> name.equals("GLIBC_ABI_DT_RELR") ? "GLIBC_2.36" : name)
        .filter(name -> name.matches("GLIBC_[\\d.]+"))
        .map(name -> Version.parse(name.substring("GLIBC_".length())))
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }
}
