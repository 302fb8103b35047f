package dev.swarm.cli;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that the classes, members, packages, files and headings named in the Markdown docs exist.
 */
class DocsTest {
  private static final Path ROOT = root();

  /** Code spans that look like class names but are JDK or gRPC types, or OpenSSH options. */
  private static final Set<String> FOREIGN =
      Set.of(
          "ControlMaster",
          "ControlPath",
          "ControlPersist",
          "IllegalStateException",
          "IOException",
          "NullPointerException",
          "ProxyCommand",
          "ProxyJump",
          "Runnable",
          "StatusRuntimeException");

  private static final Pattern FENCED = Pattern.compile("(?ms)^```.*?^```$");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final Pattern NAME =
      Pattern.compile("((?:[a-z]\\w*\\.)*)([A-Z]\\w*[a-z]\\w*)(?:\\.(\\w+))?(?:\\(.*\\))?");
  private static final Pattern PACKAGE =
      Pattern.compile("(?:dev\\.swarm\\.)?(?:core|host|manager|worker|cli)(?:\\.[a-z]\\w*)+");
  private static final Pattern FILE = Pattern.compile("[\\w./-]+\\.(?:java|proto|md|txt|xml)");
  private static final Pattern LINK = Pattern.compile("\\]\\(([^)\\s]+)\\)");
  private static final Pattern DECLARED =
      Pattern.compile("\\b(?:class|interface|record|enum|message|service|rpc)\\s+([A-Z]\\w*)");

  private static final Pattern COMPONENT = Pattern.compile("[\\w>] ([a-z])(\\w*)[,)]");
  private static final Pattern JSON_FIELD = Pattern.compile("\"([A-Z]\\w*)\"");

  private record Source(String directory, String text) {
    boolean isIn(String qualifier) {
      return ("." + directory + ".").endsWith("." + qualifier);
    }

    boolean mentions(String word) {
      return Pattern.compile("\\b" + word + "\\b").matcher(text).find();
    }
  }

  private static final Map<String, List<Source>> DECLARATIONS = new HashMap<>();
  private static final Set<String> PACKAGES = new HashSet<>();
  private static final Set<String> API_FIELDS = new HashSet<>();
  private static final Set<String> FILES = new HashSet<>();

  @BeforeAll
  static void readSources() throws IOException {
    Files.walkFileTree(
        ROOT,
        new SimpleFileVisitor<>() {
          @Override
          public FileVisitResult preVisitDirectory(Path dir, BasicFileAttributes attributes) {
            String name = String.valueOf(dir.getFileName());
            boolean ours = dir.equals(ROOT) || !(name.startsWith(".") || name.startsWith("target"));
            return ours ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
          }

          @Override
          public FileVisitResult visitFile(Path file, BasicFileAttributes attributes)
              throws IOException {
            FILES.add(String.valueOf(file.getFileName()));
            read(file);
            return FileVisitResult.CONTINUE;
          }
        });
  }

  private static void read(Path file) throws IOException {
    String path = ROOT.relativize(file).toString();
    if (!path.endsWith(".java") && !path.endsWith(".proto")) {
      return;
    }
    String directory = path.replaceFirst("/[^/]*$", "").replaceFirst(".*/java/", "");
    PACKAGES.add(directory.replace('/', '.'));
    Source source = new Source(directory.replace('/', '.'), Files.readString(file));
    if (path.contains("/main/") && path.matches(".*/(cli/daemon/api/|cli/json/|ProblemKind).*")) {
      all(JSON_FIELD, source.text()).forEach(field -> API_FIELDS.add(field.group(1)));
    }
    if (path.contains("/main/") && path.endsWith("Bodies.java")) {
      // RecordJson derives the fields from the components' names.
      for (MatchResult component : all(COMPONENT, source.text())) {
        API_FIELDS.add(component.group(1).toUpperCase(Locale.ROOT) + component.group(2));
      }
    }
    for (MatchResult found : all(DECLARED, source.text())) {
      DECLARATIONS.computeIfAbsent(found.group(1), name -> new ArrayList<>()).add(source);
    }
  }

  static List<Path> pages() throws IOException {
    try (Stream<Path> top = Files.list(ROOT);
        Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
      return Stream.concat(top, docs)
          .filter(file -> file.toString().endsWith(".md"))
          .sorted()
          .toList();
    }
  }

  @ParameterizedTest
  @MethodSource("pages")
  void identifiersMentionedInDocsExistInTheSources(Path page) throws IOException {
    List<String> wrong = new ArrayList<>();
    String text = FENCED.matcher(Files.readString(page)).replaceAll("");
    for (MatchResult span : all(CODE, text)) {
      String code = span.group(1);
      if (!exists(code)) {
        wrong.add(code);
      }
    }
    assertEquals(List.of(), wrong, ROOT.relativize(page) + " names what is not there");
  }

  private static boolean exists(String code) {
    Matcher name = NAME.matcher(code);
    if (name.matches()) {
      return FOREIGN.contains(code)
          || isDeclared(name.group(1), name.group(2), name.group(3))
          || API_FIELDS.contains(code);
    }
    if (FILE.matcher(code).matches()) {
      return code.contains("/") ? Files.exists(ROOT.resolve(code)) : FILES.contains(code);
    }
    if (PACKAGE.matcher(code).matches()) {
      return PACKAGES.contains(code.startsWith("dev.") ? code : "dev.swarm." + code);
    }
    return true;
  }

  private static boolean isDeclared(String qualifier, String type, String member) {
    String declared = type.endsWith("Grpc") ? type.substring(0, type.length() - 4) : type;
    return DECLARATIONS.getOrDefault(declared, List.of()).stream()
        .filter(source -> source.isIn(qualifier))
        .anyMatch(source -> member == null || source.mentions(member));
  }

  @ParameterizedTest
  @MethodSource("pages")
  void relativeLinksPointToExistingFilesAndHeadings(Path page) throws IOException {
    List<String> wrong = new ArrayList<>();
    for (MatchResult link : all(LINK, Files.readString(page))) {
      String target = link.group(1);
      if (!target.contains("://") && !linkResolves(page, target)) {
        wrong.add(target);
      }
    }
    assertEquals(List.of(), wrong, ROOT.relativize(page) + " links to what is not there");
  }

  private static boolean linkResolves(Path from, String target) throws IOException {
    String[] parts = target.split("#", 2);
    Path to = parts[0].isEmpty() ? from : from.resolveSibling(parts[0]).normalize();
    if (!Files.exists(to)) {
      return false;
    }
    return parts.length == 1
        || Files.readString(to)
            .lines()
            .filter(line -> line.startsWith("#"))
            .anyMatch(line -> anchor(line).equals(parts[1]));
  }

  /** Returns a heading's anchor, as common Markdown renderers generate it. */
  private static String anchor(String heading) {
    return heading
        .replaceFirst("^#+ ", "")
        .toLowerCase(Locale.ROOT)
        .replaceAll("[^\\w\\- ]", "")
        .replace(' ', '-');
  }

  @Test
  void listOfDocPagesIncludesSubdirectories() throws IOException {
    assertTrue(pages().contains(ROOT.resolve("docs/design/architecture.md")));
  }

  @ParameterizedTest
  @ValueSource(strings = {"start", "guides", "operations", "reference"})
  void indexLinksToEveryPage(String folder) throws IOException {
    Path docs = ROOT.resolve("docs");
    assertEquals(List.of(), unlinked(docs.resolve("README.md"), docs.resolve(folder)));
  }

  @Test
  void architectureLinksToEveryDesignPage() throws IOException {
    Path design = ROOT.resolve("docs/design");
    assertEquals(List.of(), unlinked(design.resolve("architecture.md"), design));
  }

  /** Returns the other pages in {@code folder} to which {@code index} has no link. */
  private static List<Path> unlinked(Path index, Path folder) throws IOException {
    List<Path> linked =
        all(LINK, Files.readString(index)).stream()
            .map(link -> index.resolveSibling(link.group(1).split("#", 2)[0]))
            .toList();
    return pages().stream()
        .filter(page -> folder.equals(page.getParent()))
        .filter(page -> !page.equals(index) && !linked.contains(page))
        .toList();
  }

  @Test
  void misspelledIdentifiersAreNotFoundInTheSources() {
    assertTrue(exists("Manager") && exists("core.model") && exists("model.Task.isDispatched"));
    assertEquals(
        List.of("Manger", "core.modell", "store.Task", "model.Task.isDespatched", "lag.proto"),
        Stream.of("Manger", "core.modell", "store.Task", "model.Task.isDespatched", "lag.proto")
            .filter(code -> !exists(code))
            .toList());
  }

  private static List<MatchResult> all(Pattern pattern, String text) {
    return pattern.matcher(text).results().toList();
  }

  private static Path root() {
    Path base = Path.of("").toAbsolutePath();
    return Files.isDirectory(base.resolve("docs")) ? base : base.resolve("..").normalize();
  }
}
