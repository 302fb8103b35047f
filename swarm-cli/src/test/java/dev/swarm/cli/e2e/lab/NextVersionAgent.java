package dev.swarm.cli.e2e.lab;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.Instrumentation;
import java.security.ProtectionDomain;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A Java agent that replaces daemon classes with the patched ones built by {@link NextVersion}. */
public final class NextVersionAgent implements ClassFileTransformer {
  static final String FOLDER = "next/";

  private final Set<String> names;

  private NextVersionAgent(Set<String> names) {
    this.names = names;
  }

  /**
   * Called by the JVM before {@code main}.
   *
   * @param names the comma-separated internal names (with slashes) of the classes to replace
   */
  public static void premain(String names, Instrumentation jvm) {
    jvm.addTransformer(new NextVersionAgent(Set.of(names.split(","))));
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      String name,
      @Nullable Class<?> redefined,
      ProtectionDomain domain,
      byte[] original) {
    return names.contains(name) ? replacement(name) : null;
  }

  private static byte[] replacement(String name) {
    try (InputStream in =
        NextVersionAgent.class.getResourceAsStream("/" + FOLDER + name + ".class")) {
      if (in == null) {
        throw new IllegalStateException("the jar lacks " + name);
      }
      return in.readAllBytes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
