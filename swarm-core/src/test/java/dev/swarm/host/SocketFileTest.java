package dev.swarm.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SocketFileTest {
  @Test
  void fifoIsReportedAndNotDeleted(@TempDir Path directory) throws Exception {
    Path path = directory.resolve("fifo");
    assertEquals(0, new ProcessBuilder("mkfifo", path.toString()).start().waitFor());
    IOException e = assertThrows(IOException.class, new SocketFile(path, "--host")::makeWay);
    assertEquals(
        path + " exists and is not a socket; remove it or choose another --host", e.getMessage());
    assertTrue(Files.exists(path));
  }

  @Test
  void staleSocketIsDeleted(@TempDir Path directory) throws IOException {
    Path path = directory.resolve("s");
    try (ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
      server.bind(UnixDomainSocketAddress.of(path));
    }
    assertTrue(Files.exists(path));
    new SocketFile(path, "--host").makeWay();
    assertFalse(Files.exists(path));
  }
}
