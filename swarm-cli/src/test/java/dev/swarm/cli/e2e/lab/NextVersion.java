package dev.swarm.cli.e2e.lab;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Stream;
import javax.tools.ToolProvider;

/**
 * Simulates a future Swarm version. Compiles patched copies of a few source files, and builds a
 * Java agent that substitutes those classes when the daemon loads them.
 */
public final class NextVersion {
  private static final Path SOURCES = Path.of("../swarm-core/src/main/java/dev/swarm/core");

  private static final List<Edit> EDITS =
      List.of(
          new Edit("base/level/FeatureLevel.java", "return KNOWN;", "return KNOWN + 1;"),
          new Edit(
              "store/codec/EntryCodec.java",
              "case Change.Put<?> put -> encode(put, wire);",
              """
              case Change.Put<?> put when level >= FeatureLevel.known()
                  && put.object() instanceof dev.swarm.core.model.Config config ->
                  wire.setUnknownFields(
                      com.google.protobuf.UnknownFieldSet.newBuilder()
                          .addField(
                              10000,
                              com.google.protobuf.UnknownFieldSet.Field.newBuilder()
                                  .addLengthDelimited(ToWire.config(config).toByteString())
                                  .build())
                          .build());
              case Change.Put<?> put -> encode(put, wire);
              """),
          new Edit(
              "store/codec/EntryCodec.java",
              "return switch (wire.getKindCase()) {",
              """
              for (var config : wire.getUnknownFields().getField(10000).getLengthDelimitedList()) {
                try {
                  return new Change.PutConfig(
                      FromWire.config(docker.swarmkit.v1.Config.parseFrom(config)));
                } catch (InvalidProtocolBufferException e) {
                  throw new IllegalStateException(e);
                }
              }
              return switch (wire.getKindCase()) {
              """));

  private NextVersion() {}

  private record Edit(String file, String before, String after) {
    String apply(String source) {
      assertTrue(
          source.contains(before),
          () -> file + " has changed: the next version is to be made in another way than " + this);
      return source.replace(before, after);
    }
  }

  /**
   * Builds a version with one more feature level. At that level it writes configs as a change type
   * that the current version does not know.
   *
   * @param directory an empty directory for the build output
   * @return the environment variables that make a daemon run this version
   */
  public static Map<String, String> build(Path directory) throws IOException {
    return build(directory, EDITS);
  }

  /**
   * Like {@link #build}, but builds a version that rotates the gossip keys at the given interval.
   *
   * @param keys a file to which the managers append each new key
   */
  public static Map<String, String> rotatingKeys(Path directory, Duration every, Path keys)
      throws IOException {
    String seconds = "Duration.ofSeconds(" + every.toSeconds() + ")";
    String file = "network/allocator/BootstrapKeys.java";
    String noted =
        """
        private static byte[] noted(byte[] key) {
          try (var out = new java.io.FileOutputStream("%s", true)) {
            out.write(key);
            return key;
          } catch (java.io.IOException e) {
            throw new IllegalStateException(e);
          }
        }
        """
            .formatted(keys);
    return build(
        directory,
        List.of(
            new Edit(file, "Duration.ofHours(12)", seconds),
            new Edit(file, "source.secret(KEY_BYTES)", "noted(source.secret(KEY_BYTES))"),
            new Edit(file, "private BootstrapKeys() {}", noted)));
  }

  private static Map<String, String> build(Path directory, List<Edit> edits) throws IOException {
    Path classes = Files.createDirectories(directory.resolve("classes"));
    List<String> words = new ArrayList<>(List.of("-proc:none", "-nowarn", "-d"));
    words.addAll(List.of(classes.toString(), "-cp", System.getProperty("java.class.path")));
    for (Map.Entry<String, String> source : sources(edits).entrySet()) {
      Path edited = directory.resolve(Path.of(source.getKey()).getFileName());
      Files.writeString(edited, source.getValue());
      words.add(edited.toString());
    }
    int code =
        ToolProvider.getSystemJavaCompiler().run(null, null, null, words.toArray(String[]::new));
    assertEquals(0, code, "the next version does not compile");
    // Classes from the AOT cache would not be replaced.
    String agent = "-XX:AOTMode=off -javaagent:" + jar(directory.resolve("next.jar"), classes);
    // The packaged launcher reads the first variable; the quick-build launcher reads the second.
    return Map.of("SWARM_DAEMON_JAVA_OPTS", agent, "SWARM_JAVA_OPTS", agent);
  }

  private static Map<String, String> sources(List<Edit> edits) throws IOException {
    Map<String, String> sources = new HashMap<>();
    for (Edit edit : edits) {
      String source = sources.get(edit.file);
      sources.put(
          edit.file,
          edit.apply(source == null ? Files.readString(SOURCES.resolve(edit.file)) : source));
    }
    return sources;
  }

  /** Writes the agent jar and returns its {@code -javaagent} argument: the path and class names. */
  private static String jar(Path file, Path classes) throws IOException {
    Manifest manifest = new Manifest();
    manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
    manifest
        .getMainAttributes()
        .put(new Attributes.Name("Premain-Class"), NextVersionAgent.class.getName());
    List<String> names;
    try (Stream<Path> found = Files.walk(classes)) {
      names =
          found
              .filter(Files::isRegularFile)
              .map(one -> classes.relativize(one).toString().replaceFirst("\\.class$", ""))
              .toList();
    }
    try (OutputStream out = Files.newOutputStream(file);
        JarOutputStream jar = new JarOutputStream(out, manifest)) {
      String agent = NextVersionAgent.class.getName().replace('.', '/') + ".class";
      try (var in = NextVersionAgent.class.getResourceAsStream("/" + agent)) {
        add(jar, agent, in == null ? new byte[0] : in.readAllBytes());
      }
      for (String name : names) {
        byte[] bytes = Files.readAllBytes(classes.resolve(name + ".class"));
        add(jar, NextVersionAgent.FOLDER + name + ".class", bytes);
      }
    }
    return file + "=" + String.join(",", names);
  }

  private static void add(JarOutputStream jar, String name, byte[] content) throws IOException {
    jar.putNextEntry(new JarEntry(name));
    jar.write(content);
    jar.closeEntry();
  }
}
