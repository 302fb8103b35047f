import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import javax.xml.parsers.ParserConfigurationException;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;
import org.xml.sax.SAXException;

/**
 * Prints the results of all modules' tests, and fails the build if a test failed: {@code java
 * TestReport.java <project> <build directory of swarm-cli> --since=<epoch milliseconds>}.
 */
final class TestReport {
  private static final int SLOWEST = 15;
  private static final int LOG_LINES = 60;

  /** An end-to-end test announces the directory of its daemons' logs with this prefix. */
  private static final String LOG_DIRECTORY = "Logs: ";

  /** One report of Surefire or Failsafe. */
  private record TestClass(Path file, Element suite) {
    String name() {
      String name = suite.getAttribute("name");
      return name.substring(name.lastIndexOf('.') + 1);
    }

    double seconds() {
      return Double.parseDouble(suite.getAttribute("time"));
    }

    List<Element> elements(String tag) {
      NodeList nodes = suite.getElementsByTagName(tag);
      return IntStream.range(0, nodes.getLength()).mapToObj(i -> (Element) nodes.item(i)).toList();
    }

    List<Element> failures() {
      return Stream.concat(elements("failure").stream(), elements("error").stream()).toList();
    }

    String testOf(Element failure) {
      return name() + "." + ((Element) failure.getParentNode()).getAttribute("name");
    }

    /** Whether this is the second run of a class, in the profile "unprivileged". */
    boolean ranAsRoot() {
      return file.getParent().endsWith("surefire-reports-root");
    }

    Path output() {
      String report = file.getFileName().toString();
      return file.resolveSibling(report.replaceAll("^TEST-(.*)\\.xml$", "$1-output.txt"));
    }
  }

  private TestReport() {}

  public static void main(String[] args) throws Exception {
    Path project = Path.of(args[0]).normalize();
    Path buildDirectory = project.resolve("swarm-cli").relativize(Path.of(args[1]));
    long since = Long.parseLong(args[2].substring("--since=".length()));
    List<TestClass> classes = read(reports(project, buildDirectory, "TEST-*.xml", since));
    // Surefire writes a dump when it ends a JVM that hangs. That JVM's tests have no report.
    List<Path> dumps = reports(project, buildDirectory, "*.dump", since);
    List<TestClass> failed = classes.stream().filter(one -> !one.failures().isEmpty()).toList();
    for (TestClass one : failed) {
      printLogs(one);
    }
    printSlowest(classes);
    classes.stream().filter(TestClass::ranAsRoot).forEach(one -> dropSkips(classes, one));
    int skipped = printSkipped(classes);
    List<String> untagged = lackingRootTag(classes);
    untagged.forEach(name -> System.out.printf("%n%s needs root: add @Tag(\"root\")%n", name));
    int failures = printFailures(failed);
    dumps.forEach(dump -> System.out.printf("%nA test JVM did not finish: see %s%n", dump));
    int all = classes.stream().mapToInt(one -> one.elements("testcase").size()).sum();
    System.out.printf(
        "%nTests: %d passed, %d failed, %d skipped.%s%n",
        all - failures - skipped,
        failures,
        skipped,
        skipped == 0
            ? ""
            : " Each skipped test needs what is listed above; as root, .ci/run installs the"
                + " programs.");
    System.exit(failures == 0 && dumps.isEmpty() && untagged.isEmpty() ? 0 : 1);
  }

  /** Ignores the reports that earlier builds left. */
  private static List<Path> reports(Path project, Path buildDirectory, String glob, long since)
      throws IOException {
    List<Path> files = new ArrayList<>();
    for (Path module : list(project, "swarm-*")) {
      for (Path reports : list(module.resolve(buildDirectory), "*-reports*")) {
        for (Path file : list(reports, glob)) {
          if (Files.getLastModifiedTime(file).toMillis() >= since) {
            files.add(file);
          }
        }
      }
    }
    return files;
  }

  private static List<TestClass> read(List<Path> files)
      throws IOException, ParserConfigurationException, SAXException {
    var parser = DocumentBuilderFactory.newInstance().newDocumentBuilder();
    List<TestClass> classes = new ArrayList<>();
    for (Path file : files) {
      classes.add(new TestClass(file, parser.parse(file.toFile()).getDocumentElement()));
    }
    return classes;
  }

  /** Forgets the tests that the ordinary user skipped in a class that root ran too. */
  private static void dropSkips(List<TestClass> classes, TestClass asRoot) {
    for (TestClass one : classes) {
      if (!one.ranAsRoot() && one.file().endsWith(asRoot.file().getFileName())) {
        one.elements("skipped").forEach(skip -> one.suite().removeChild(skip.getParentNode()));
      }
    }
  }

  /** Returns the classes with a test that never ran, although root was available. */
  private static List<String> lackingRootTag(List<TestClass> classes) {
    if (classes.stream().noneMatch(TestClass::ranAsRoot)) {
      return List.of();
    }
    return classes.stream()
        .filter(one -> !one.ranAsRoot())
        .filter(
            one -> one.elements("skipped").stream().anyMatch(skip -> reason(skip).contains("root")))
        .map(TestClass::name)
        .toList();
  }

  private static void printLogs(TestClass failed) throws IOException {
    for (Element failure : failed.failures()) {
      System.out.printf("%n==== %s%n%s%n", failed.testOf(failure), failure.getTextContent());
    }
    if (!Files.exists(failed.output())) {
      return;
    }
    printEnd(failed.output());
    for (String line : lines(failed.output()).stream().distinct().toList()) {
      if (line.startsWith(LOG_DIRECTORY)) {
        for (Path log : list(Path.of(line.substring(LOG_DIRECTORY.length())), "*.log")) {
          printEnd(log);
        }
      }
    }
  }

  private static void printEnd(Path log) throws IOException {
    List<String> lines = lines(log);
    if (!lines.isEmpty()) {
      System.out.println("---- " + log);
      lines.stream().skip(Math.max(0, lines.size() - LOG_LINES)).forEach(System.out::println);
    }
  }

  private static void printSlowest(List<TestClass> classes) {
    System.out.printf("%nSlowest test classes:%n");
    classes.stream()
        .sorted(Comparator.comparingDouble(TestClass::seconds).reversed())
        .limit(SLOWEST)
        .forEach(one -> System.out.printf("%6.0f s  %s%n", one.seconds(), one.name()));
  }

  private static int printSkipped(List<TestClass> classes) {
    Map<String, Integer> reasons = new TreeMap<>();
    for (TestClass one : classes) {
      one.elements("skipped").forEach(skip -> reasons.merge(reason(skip), 1, Integer::sum));
    }
    if (!reasons.isEmpty()) {
      System.out.printf("%nSkipped tests:%n");
    }
    reasons.forEach((reason, count) -> System.out.printf("%8d  %s%n", count, reason));
    return reasons.values().stream().mapToInt(Integer::intValue).sum();
  }

  private static int printFailures(List<TestClass> failed) {
    if (!failed.isEmpty()) {
      System.out.printf("%nFailed tests (their logs are above):%n");
    }
    int count = 0;
    for (TestClass one : failed) {
      for (Element failure : one.failures()) {
        System.out.printf("  %s: %s%n", one.testOf(failure), reason(failure));
        count++;
      }
    }
    return count;
  }

  private static String reason(Element result) {
    String message = result.getAttribute("message");
    String text = message.isBlank() ? result.getTextContent() : message;
    return "%.200s".formatted(text.strip().lines().findFirst().orElse("no reason given"));
  }

  /** Tolerates output that is not valid UTF-8. */
  private static List<String> lines(Path file) throws IOException {
    return new String(Files.readAllBytes(file), StandardCharsets.UTF_8).lines().toList();
  }

  private static List<Path> list(Path directory, String glob) throws IOException {
    List<Path> entries = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (var stream = Files.newDirectoryStream(directory, glob)) {
        stream.forEach(entries::add);
      }
    }
    entries.sort(null);
    return entries;
  }
}
