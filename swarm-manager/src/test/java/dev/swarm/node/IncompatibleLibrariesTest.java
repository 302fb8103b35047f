package dev.swarm.node;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.SwarmException;
import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Starts nodes with libraries that a program's build has replaced or merged. */
class IncompatibleLibrariesTest {
  @TempDir Path directory;

  private static ClassLoader fatJarWithout(String path) {
    return new RepackagedClassLoader(_ -> "1.0", name -> name.startsWith(path));
  }

  private void startAndClose(Class<?> node, ClassLoader loader) throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader); // for ServiceLoader
    try {
      Object builder =
          loader
              .loadClass(node.getName())
              .getMethod("builder", Path.class)
              .invoke(null, directory.resolve("node"));
      ((AutoCloseable) builder.getClass().getMethod("start").invoke(builder)).close();
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  private void assertRejected(Class<?> node, ClassLoader loader, String... texts) {
    var thrown = assertThrows(InvocationTargetException.class, () -> startAndClose(node, loader));
    String error = String.valueOf(thrown.getCause());
    assertTrue(error.startsWith(SwarmException.class.getName()), error);
    for (String text : texts) {
      assertTrue(error.contains(text), error);
    }
    assertFalse(Files.exists(directory.resolve("node")));
  }

  @ParameterizedTest
  @ValueSource(classes = {WorkerNode.class, SwarmNode.class})
  void oldNettyIsRejected(Class<?> node) {
    ClassLoader loader = fatJarWithout("io/netty/channel/MultiThreadIoEventLoopGroup");
    assertRejected(node, loader, "Netty is too old", "import io.netty:netty-bom:4.");
  }

  @ParameterizedTest
  @CsvSource({
    "io/grpc/stub/BlockingClientCall, gRPC is too old, io.grpc:grpc-bom:1.",
    "io/grpc/inprocess/InProcessServer.class, gRPC is too old, io.grpc:grpc-bom:1.",
    "com/google/protobuf/RuntimeVersion, Protobuf is too old, com.google.protobuf:protobuf-bom:4.",
    "META-INF/, lacks META-INF/services/org.apache.ratis, Do not exclude"
  })
  void fatJarWithMissingFilesIsRejected(String missing, String problem, String remedy) {
    assertRejected(SwarmNode.class, fatJarWithout(missing), problem, remedy);
  }

  @ParameterizedTest
  @CsvSource({
    "io/netty/channel/MultiThreadIoEventLoopGroup, Netty",
    "io/grpc/stub/BlockingClientCall, gRPC",
    "com/google/protobuf/RuntimeVersion, Protobuf"
  })
  void clientRejectsAnOldLibrary(String missing, String library) {
    String error = String.valueOf(connectWithoutCredential(fatJarWithout(missing)));
    String expected = ": cannot connect to the swarm: " + library + " is too old";
    assertTrue(error.startsWith(SwarmException.class.getName() + expected), error);
  }

  @Test
  void clientNeedsNoServiceFileOfRatis() {
    ClassLoader loader = fatJarWithout("META-INF/services/org.apache.ratis");
    assertInstanceOf(IOException.class, connectWithoutCredential(loader));
  }

  private Throwable connectWithoutCredential(ClassLoader loader) {
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(loader);
    try {
      return Objects.requireNonNull(
          assertThrows(
                  InvocationTargetException.class,
                  () ->
                      loader
                          .loadClass(SwarmClient.class.getName())
                          .getMethod("connect", Path.class)
                          .invoke(null, directory.resolve("missing.pem")))
              .getCause());
    } finally {
      thread.setContextClassLoader(before);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "io.netty.buffer, netty-buffer=1.2.0, io.netty:netty-bom",
    "io.grpc.internal, grpc-core=1.2.0, io.grpc:grpc-bom"
  })
  void mixedMinorVersionsAreRejected(String older, String found, String bom) {
    ClassLoader loader =
        new RepackagedClassLoader(pkg -> pkg.equals(older) ? "1.2.0" : "1.3.0", _ -> false);
    assertRejected(WorkerNode.class, loader, "has mixed versions", found, bom);
  }

  @Test
  void resolverProviderWithoutItsClassIsRejected() throws Exception {
    Path services = Files.createDirectories(directory.resolve("jar/META-INF/services"));
    Files.writeString(services.resolve("java.net.spi.InetAddressResolverProvider"), "lost.Dns");
    URL[] jar = {directory.resolve("jar").toUri().toURL()};
    try (URLClassLoader program =
        new URLClassLoader(jar, fatJarWithout("META-INF/services/java.net"))) {
      assertRejected(WorkerNode.class, program, "lost.Dns", "Multi-Release: true");
    }
  }

  @Test
  void laterVersionsWithMixedPatchesAndLostGrpcProvidersAreAccepted() throws Exception {
    startAndClose(
        SwarmNode.class,
        new RepackagedClassLoader(
            pkg -> pkg.equals("io.netty.buffer") ? "9.0.1" : "9.0.2",
            name -> name.startsWith("META-INF/services/io.grpc")));
  }
}
