import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Formats all Java sources; with {@code check}, only lists the unformatted ones. The build runs it
 * on the toolchain's JDK, so that the formatter understands that Java version's syntax.
 */
final class Format {
  private static final Set<String> SKIPPED = Set.of(".git", "node_modules", "target");

  public static void main(String[] args) throws IOException {
    boolean check = args.length > 1 && args[1].equals("check");
    Path project = Path.of(args[0]);
    List<Path> changed =
        sources(project).parallelStream()
            .filter(file -> !isFormatted(file, check))
            .sorted()
            .toList();
    if (check && !changed.isEmpty()) {
      changed.forEach(file -> System.err.println("not formatted: " + project.relativize(file)));
      System.err.println(
          "format them with: mvn -q -N validate dependency:copy@format exec:exec@format");
      System.exit(1);
    }
  }

  /** Does not enter generated directories, which other processes may be changing. */
  private static List<Path> sources(Path directory) throws IOException {
    List<Path> sources = new ArrayList<>();
    try (DirectoryStream<Path> entries = Files.newDirectoryStream(directory)) {
      for (Path entry : entries) {
        String name = entry.getFileName().toString();
        if (name.endsWith(".java")) {
          sources.add(entry);
        } else if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS) && !SKIPPED.contains(name)) {
          sources.addAll(sources(entry));
        }
      }
    }
    return sources;
  }

  private static boolean isFormatted(Path file, boolean check) {
    try {
      String source = Files.readString(file);
      String formatted = new Formatter().formatSourceAndFixImports(source);
      if (formatted.equals(source)) {
        return true;
      }
      // One pass of the formatter does not always reach a fixed point.
      formatted = new Formatter().formatSourceAndFixImports(formatted);
      if (!check) {
        Files.writeString(file, formatted);
      }
      return formatted.equals(source);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } catch (FormatterException e) {
      throw new IllegalStateException(file + ": " + e.getMessage(), e);
    }
  }
}
