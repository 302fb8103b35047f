import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/** Writes the licences and notices of all bundled jars into one file of the distribution. */
final class Notices {
  private static final Pattern NOTICE =
      Pattern.compile("(?i)(?!.*\\.class$).*(licen[cs]e|notice)[^/]*");
  private static final String IN_JAR = "jar";

  /** A line of {@code libraries.txt}. */
  private record Library(String jars, String project, String licence, String text) {}

  private final Path licenses;
  private final List<Library> libraries;
  private final StringBuilder index = new StringBuilder();

  /** Each distinct text, with the jars that it applies to. */
  private final Map<String, List<String>> texts = new LinkedHashMap<>();

  private Notices(Path licenses) throws IOException {
    this.licenses = licenses;
    libraries =
        Files.readAllLines(licenses.resolve("libraries.txt")).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" \\| ", 4))
            .map(fields -> new Library(fields[0], fields[1], fields[2], fields[3]))
            .toList();
  }

  /** Writes the notices for the daemon's libraries, which include all of the client's. */
  static void write(Path licenses, Path home) throws IOException {
    Notices notices = new Notices(licenses);
    try (Stream<Path> jars = Files.list(home.resolve("lib/daemon"))) {
      for (Path jar : jars.sorted().toList()) {
        notices.add(jar);
      }
    }
    Files.writeString(home.resolve("share/doc/swarm/THIRD-PARTY-NOTICES"), notices.page());
  }

  private void add(Path jar) throws IOException {
    String name = jar.getFileName().toString();
    Library library =
        libraries.stream()
            .filter(candidate -> name.matches(candidate.jars()))
            .findFirst()
            .orElseThrow(() ->
                new IOException(name + " has no line in " + licenses.resolve("libraries.txt")));
    List<String> found = textsIn(jar);
    if (!library.text().equals(IN_JAR)) {
      found.add(Files.readString(licenses.resolve(library.text())));
    } else if (found.isEmpty()) {
      throw new IOException(name + " carries no licence: add its text to " + licenses);
    }
    index.append("%s\n    %s\n    %s\n".formatted(name, library.project(), library.licence()));
    found.stream()
        .map(String::strip)
        .distinct()
        .forEach(text -> texts.computeIfAbsent(text, _ -> new ArrayList<>()).add(name));
  }

  private static List<String> textsIn(Path jar) throws IOException {
    List<String> found = new ArrayList<>();
    try (ZipFile zip = new ZipFile(jar.toFile())) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (NOTICE.matcher(entry.getName()).matches()) {
          found.add(new String(zip.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8));
        }
      }
    }
    return found;
  }

  private String page() {
    StringBuilder page =
        new StringBuilder(
            """
            Swarm bundles the libraries below. Unused classes, debug information and unused native
            code have been removed from them. The licences of the Java runtime are in runtime/legal.

            """);
    page.append(index);
    String rule = "=".repeat(80);
    texts.forEach((text, jars) ->
        page.append("\n%s\n%s\n%s\n%s\n".formatted(rule, String.join("\n", jars), rule, text)));
    return page.toString();
  }
}
