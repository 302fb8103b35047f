package dev.swarm.worker.lifecycle.library;

import com.google.protobuf.RuntimeVersion;
import dev.swarm.host.tls.BorrowedThread;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.NodeRole;
import java.net.spi.InetAddressResolverProvider;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceConfigurationError;
import java.util.ServiceLoader;

/**
 * Rejects libraries that would fail in the middle of an init, a join or a request. A program's
 * build selects their versions, and may merge their jars.
 *
 * <p>The tested versions in their own jars pass without further work, as in the daemon. Anything
 * else is tried out, because other versions may work, and a fat jar records no reliable versions.
 */
public final class LibraryCheck {
  static final Library NETTY =
      new Library(
          "Netty",
          "io.netty:netty-bom",
          "4.2.22.Final",
          Map.of(
              "netty-common", "io.netty.util.ReferenceCounted",
              "netty-buffer", "io.netty.buffer.ByteBufAllocator",
              "netty-transport", "io.netty.channel.EventLoopGroup",
              "netty-handler", "io.netty.handler.ssl.ClientAuth",
              "netty-codec-base", "io.netty.handler.codec.Headers",
              "netty-codec-http2", "io.netty.handler.codec.http2.Http2Error"));

  /** The stub and protobuf modules use only gRPC's stable API, so their versions may differ. */
  static final Library GRPC =
      new Library(
          "gRPC",
          "io.grpc:grpc-bom",
          "1.86.0",
          Map.of(
              "grpc-api", "io.grpc.Channel",
              "grpc-core", "io.grpc.internal.ObjectPool",
              "grpc-netty", "io.grpc.netty.NegotiationType",
              "grpc-inprocess", "io.grpc.inprocess.InProcessSocketAddress"));

  /** The compiler inlines these constants, so they give the version of Swarm's build. */
  private static final Library PROTOBUF =
      new Library(
          "Protobuf",
          "com.google.protobuf:protobuf-bom",
          RuntimeVersion.MAJOR + "." + RuntimeVersion.MINOR + "." + RuntimeVersion.PATCH,
          Map.of());

  private static final String RAFT_CLASS = "org/apache/ratis/metrics/MetricRegistries.class";
  private static final String RAFT_SERVICE =
      "META-INF/services/org.apache.ratis.metrics.MetricRegistries";

  private LibraryCheck() {}

  /**
   * Checks a node's libraries. Opens no port and creates no file.
   *
   * @throws SwarmException with each problem and its remedy
   */
  public static void run() {
    List<String> problems = versionProblems();
    if (!areTestedVersions() && !LibraryCheck.class.getModule().isNamed()) {
      lostServiceFiles().ifPresent(problems::add);
      lostMultiRelease().ifPresent(problems::add);
    }
    requireNone("start the node", problems);
  }

  /** Like {@link #run}, for a client, which does not use Ratis. */
  public static void runForClient() {
    requireNone("connect to the swarm", versionProblems());
  }

  private static List<String> versionProblems() {
    List<String> problems = new ArrayList<>();
    // Generated classes reject an older runtime when they are initialized.
    PROTOBUF.problem(() -> NodeRole.forNumber(0)).ifPresent(problems::add);
    if (!areTestedVersions()) {
      NETTY
          .problem(() -> LibraryTrials.netty())
          .or(() ->
              GRPC.problem(() -> BorrowedThread.run(LibraryTrials::grpc))) // which needs Netty
          .ifPresent(problems::add);
    }
    return problems;
  }

  private static boolean areTestedVersions() {
    return NETTY.isTestedVersion() && GRPC.isTestedVersion();
  }

  private static void requireNone(String operation, List<String> problems) {
    if (!problems.isEmpty()) {
      throw new SwarmException("cannot " + operation + ": " + String.join(" ", problems));
    }
  }

  /** Swarm restores gRPC's providers itself, but Ratis offers no way to register one. */
  private static Optional<String> lostServiceFiles() {
    ClassLoader loader = LibraryCheck.class.getClassLoader();
    if (loader.getResource(RAFT_CLASS) == null || loader.getResource(RAFT_SERVICE) != null) {
      return Optional.empty();
    }
    return Optional.of(
        "The program's jar lacks "
            + RAFT_SERVICE
            + ". Do not exclude META-INF/services from the jar.");
  }

  /** A provider that cannot be loaded, such as dnsjava's, fails every name lookup in the JVM. */
  private static Optional<String> lostMultiRelease() {
    try {
      var _ = ServiceLoader.load(InetAddressResolverProvider.class).stream().findFirst();
      return Optional.empty();
    } catch (ServiceConfigurationError e) {
      return Optional.of(
          "The JVM cannot resolve host names ("
              + e.getMessage()
              + "). Add 'Multi-Release: true' to the manifest of the program's jar.");
    }
  }
}
