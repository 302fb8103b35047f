import com.google.googlejavaformat.java.Formatter;
import com.google.googlejavaformat.java.FormatterException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Formats the Java sources; with {@code check}, only lists the unformatted ones. The build runs it
 * on the toolchain's JDK, so that the formatter understands that Java version's syntax. Outside CI,
 * it skips the files that are the same on the upstream branch.
 */
final class Format {
  private static final Set<String> SKIPPED = Set.of(".git", "node_modules", "target");

  public static void main(String[] args) throws IOException {
    boolean check = args.length > 1 && args[1].equals("check");
    Path project = Path.of(args[0]);
    Set<String> unchanged = System.getenv("CI") == null ? unchanged(project) : Set.of();
    List<Path> changed =
        sources(project).stream()
            .filter(file -> !unchanged.contains(project.relativize(file).toString()))
            .toList()
            .parallelStream()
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

  private static Set<String> unchanged(Path project) {
    try {
      Set<String> files = new HashSet<>(git(project, "ls-files"));
      git(project, "diff", "--name-only", "--relative", "origin/HEAD").forEach(files::remove);
      return files;
    } catch (IOException noUpstream) {
      return Set.of();
    }
  }

  private static List<String> git(Path project, String... arguments) throws IOException {
    List<String> command = new ArrayList<>(List.of("git", "-C", project.toString()));
    command.addAll(List.of(arguments));
    Process git = new ProcessBuilder(command).redirectErrorStream(true).start();
    List<String> lines = git.inputReader().readAllLines();
    if (git.onExit().join().exitValue() != 0) {
      throw new IOException(String.join("\n", lines));
    }
    return lines;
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
