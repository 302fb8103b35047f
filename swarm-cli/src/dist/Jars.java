import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Shrinks the bundled jars by removing native code, signatures and debug data. */
final class Jars {
  /**
   * Native libraries, which make up a third of the largest jars. They are for other platforms or
   * unused, or {@link NativeLibraries} has unpacked them.
   */
  private static final Pattern NATIVE = Pattern.compile(".*\\.(?:dll|a|so|jnilib|dylib)");

  /**
   * Jar signatures. The JVM verifies each signed class, keeps its manifest entry in memory, and
   * excludes it from the AOT cache. Maven has already verified the downloads.
   */
  private static final Pattern SIGNATURE = Pattern.compile("META-INF/[^/]+\\.(?:SF|RSA|DSA|EC)");

  /** Upgrades class files older than Java 6, which the AOT cache would skip. */
  private static final ClassTransform MODERN =
      (builder, element) ->
          builder.with(
              element instanceof ClassFileVersion old
                      && old.majorVersion() < ClassFile.JAVA_6_VERSION
                  ? ClassFileVersion.of(ClassFile.JAVA_7_VERSION, 0)
                  : element);

  private final ClassFile classes;

  /**
   * @param loader resolves the classes that the jars refer to
   */
  private Jars(ClassLoader loader) {
    // Drop local variable names, but keep line numbers for stack traces.
    classes =
        ClassFile.of(
            ClassFile.DebugElementsOption.DROP_DEBUG,
            ClassFile.LineNumbersOption.PASS_LINE_NUMBERS,
            ClassFile.ConstantPoolSharingOption.NEW_POOL,
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(loader).cached(ConcurrentHashMap::new)));
  }

  static void slim(Path folder) throws IOException {
    List<Path> jars;
    try (Stream<Path> files = Files.list(folder)) {
      jars = files.filter(file -> file.toString().endsWith(".jar")).toList();
    }
    URL[] urls = new URL[jars.size()];
    for (int i = 0; i < urls.length; i++) {
      urls[i] = jars.get(i).toUri().toURL();
    }
    try (URLClassLoader loader = new URLClassLoader(urls)) {
      Jars all = new Jars(loader);
      jars.parallelStream().forEach(all::slimOne);
    }
  }

  private void slimOne(Path jar) {
    Path slim = jar.resolveSibling(jar.getFileName() + ".slim");
    try (JarFile from = new JarFile(jar.toFile(), false)) {
      List<JarEntry> entries = Collections.list(from.entries());
      try (OutputStream file = new BufferedOutputStream(Files.newOutputStream(slim));
          ZipOutputStream to = new ZipOutputStream(file)) {
        to.setLevel(Deflater.BEST_COMPRESSION);
        for (JarEntry entry : entries) {
          if (!isLeftOut(entry) && !entry.isDirectory()) {
            copy(from, entry, to);
          }
        }
      }
      Files.move(slim, jar, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean isLeftOut(JarEntry entry) {
    return NATIVE.matcher(entry.getName()).matches()
        || SIGNATURE.matcher(entry.getName()).matches();
  }

  private byte[] withoutVariables(byte[] bytes) {
    try {
      return classes.transformClass(classes.parse(bytes), MODERN);
    } catch (IllegalArgumentException e) {
      // The class needs a missing library and is unusable, or the ClassFile API cannot parse it.
      return bytes;
    }
  }

  private void copy(JarFile from, JarEntry entry, ZipOutputStream to) throws IOException {
    ZipEntry copy = new ZipEntry(entry.getName());
    copy.setTime(entry.getTime());
    to.putNextEntry(copy);
    if (entry.getName().equals(JarFile.MANIFEST_NAME)) {
      Manifest manifest = new Manifest(from.getInputStream(entry));
      manifest.getEntries().clear(); // digests of the signature
      manifest.write(to);
    } else if (entry.getName().endsWith(".class")) {
      to.write(withoutVariables(from.getInputStream(entry).readAllBytes()));
    } else {
      from.getInputStream(entry).transferTo(to);
    }
    to.closeEntry();
  }
}
