package dev.swarm.node;

import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.util.Collections;
import java.util.Enumeration;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Loads the test's class path again, as another build might have packaged it. */
final class RepackagedClassLoader extends ClassLoader {
  private static final ClassLoader SOURCE = RepackagedClassLoader.class.getClassLoader();

  private final Function<String, String> packageVersion;
  private final Predicate<String> isMissing;

  /**
   * Creates the loader.
   *
   * @param packageVersion a package's version in its manifest
   * @param isMissing tests the path of a class or a resource
   */
  RepackagedClassLoader(Function<String, String> packageVersion, Predicate<String> isMissing) {
    super(getPlatformClassLoader());
    this.packageVersion = packageVersion;
    this.isMissing = isMissing;
  }

  @Override
  protected Class<?> findClass(String name) throws ClassNotFoundException {
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      String pkg = name.substring(0, name.lastIndexOf('.'));
      if (getDefinedPackage(pkg) == null) {
        definePackage(pkg, null, null, null, null, packageVersion.apply(pkg), null, null);
      }
      byte[] code = in.readAllBytes();
      return defineClass(name, code, 0, code.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  @Override
  protected @Nullable URL findResource(String name) {
    return isMissing.test(name) ? null : SOURCE.getResource(name);
  }

  @Override
  protected Enumeration<URL> findResources(String name) throws IOException {
    return isMissing.test(name) ? Collections.emptyEnumeration() : SOURCE.getResources(name);
  }
}
