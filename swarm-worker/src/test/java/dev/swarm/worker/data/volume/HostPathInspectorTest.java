package dev.swarm.worker.data.volume;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathsRequest;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class HostPathInspectorTest {
  @Test
  void onlyFilesCountAsData(@TempDir Path root) throws IOException {
    Files.createDirectories(root.resolve("empty/nested"));
    Files.writeString(Files.createDirectories(root.resolve("full/nested")).resolve("file"), "1");
    Files.createSymbolicLink(root.resolve("link"), root.resolve("full"));

    assertEquals(HostPathContent.PATH_MISSING, content(root + "/missing"));
    assertEquals(HostPathContent.PATH_EMPTY, content(root + "/empty"));
    assertEquals(HostPathContent.PATH_DATA, content(root + "/link"));
    assertEquals(HostPathContent.PATH_DATA, content(root + "/full/nested/file"));
    assertEquals(HostPathContent.PATH_UNCHECKED, content(root + "/\0"));
  }

  @Test
  void socketIsSpecial(@TempDir Path root) throws IOException {
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(root.resolve("s")));
      assertEquals(HostPathContent.PATH_SPECIAL, content(root + "/s"));
    }
  }

  @Test
  void blockedRequestTakesOneThread() {
    List<Runnable> started = new ArrayList<>();
    HostPathInspector inspector =
        new HostPathInspector(() -> true, TestGuards.withoutRecords(), started::add);
    HostPathsRequest request = HostPathsRequest.getDefaultInstance();

    assertEquals(inspector.inspect(request), inspector.inspect(request));
    assertEquals(1, started.size());
  }

  private static HostPathContent content(String path) {
    return new HostPathInspector(() -> true, TestGuards.withoutRecords(), Runnable::run)
        .inspect(HostPathsRequest.newBuilder().addPaths(path).build())
        .toCompletableFuture()
        .join()
        .getContents(0);
  }
}
