import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Finds the unreachable classes of large libraries. A class reaches every class named in its
 * constant pool, including in strings, and a service interface reaches its providers.
 */
final class Unreached {
  /**
   * Large libraries that are mostly unused. Do not list one that builds class names at run time,
   * such as Caffeine or Bouncy Castle's provider.
   */
  private static final Pattern LARGE =
      Pattern.compile(
          "(?:ratis-thirdparty|ratis-proto|proto-google-common|guava|kotlin|bcpkix|bcutil"
              + "|docker-java-transport-zerodep|netty-codec|micrometer-core).*");

  private static final String SERVICES = "META-INF/services/";
  private static final Pattern CLASS = Pattern.compile("(?:META-INF/versions/\\d+/)?(.*)\\.class");

  /** Matches a class name. Packages start in lower case, unlike a descriptor's prefix. */
  private static final Pattern NAME = Pattern.compile("[a-z][\\w$/.-]+");

  /** The classes not yet reached, by name. A multi-release jar can have several files per class. */
  private final Map<String, List<byte[]>> left = new HashMap<>();

  private final Map<String, String> providers = new HashMap<>();
  private final Deque<byte[]> reached = new ArrayDeque<>();

  private Unreached() {}

  static Unreached among(List<Path> jars) throws IOException {
    Unreached classes = new Unreached();
    for (Path jar : jars) {
      classes.read(jar);
    }
    classes.follow();
    return classes;
  }

  boolean has(JarEntry entry) {
    Matcher file = CLASS.matcher(entry.getName());
    return file.matches() && left.containsKey(file.group(1));
  }

  private void read(Path jar) throws IOException {
    boolean large = LARGE.matcher(jar.getFileName().toString()).matches();
    try (JarFile from = new JarFile(jar.toFile(), false)) {
      for (JarEntry entry : Collections.list(from.entries())) {
        Matcher file = CLASS.matcher(entry.getName());
        if (file.matches()) {
          (large ? left.computeIfAbsent(file.group(1), _ -> new ArrayList<>()) : reached)
              .add(from.getInputStream(entry).readAllBytes());
        } else if (entry.getName().startsWith(SERVICES)) {
          providers.merge(
              entry.getName().substring(SERVICES.length()).replace('.', '/'),
              new String(from.getInputStream(entry).readAllBytes(), StandardCharsets.UTF_8) + "\n",
              String::concat);
        }
      }
    }
  }

  private void follow() {
    providers.forEach(
        (service, names) -> {
          if (!left.containsKey(service)) {
            reachAllIn(names);
          }
        });
    while (!reached.isEmpty()) {
      for (PoolEntry constant : ClassFile.of().parse(reached.remove()).constantPool()) {
        if (constant instanceof Utf8Entry text) {
          reachAllIn(text.stringValue());
        }
      }
    }
  }

  private void reachAllIn(String text) {
    for (Matcher word = NAME.matcher(text); word.find(); ) {
      String name = word.group().replace('.', '/');
      List<byte[]> files = left.remove(name);
      if (files != null) {
        reached.addAll(files);
        reachAllIn(providers.getOrDefault(name, ""));
      }
    }
  }
}
