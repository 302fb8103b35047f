package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.channels.SocketChannel;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
final class PortConnectionTest {
  private static final ByteString DATA = ByteString.copyFromUtf8("data");

  private final AtomicBoolean taskRuns = new AtomicBoolean(true);
  @AutoClose private final PortConnection connection;
  @AutoClose private final Socket server;

  PortConnectionTest() throws IOException {
    try (ServerSocket listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      connection =
          new PortConnection(SocketChannel.open(listener.getLocalSocketAddress()), taskRuns::get);
      server = listener.accept();
    }
  }

  @Test
  void serverAnswersAfterTheEndOfItsInput() throws IOException {
    connection.closeInput();
    assertEquals(-1, server.getInputStream().read());
    DATA.writeTo(server.getOutputStream());
    server.close();

    assertEquals(DATA, connection.read().orElseThrow().bytes());
    assertEquals(Optional.empty(), connection.read());
    assertEquals(0, connection.awaitExit());
  }

  @Test
  void serverGetsAllInputAfterTheEndOfItsOutput() throws IOException {
    server.shutdownOutput();
    assertEquals(Optional.empty(), connection.read());

    connection.write(DATA);
    connection.closeInput();
    assertEquals(0, connection.awaitExit());
    connection.close();

    assertEquals(DATA, ByteString.readFrom(server.getInputStream()));
  }

  @Test
  void idleClientIsNotAwaitedAfterTheTaskHasStopped() throws IOException {
    server.close();
    taskRuns.set(false);

    assertEquals(Optional.empty(), connection.read());
    assertEquals(0, connection.awaitExit());
  }

  @Test
  void sessionThatEndsBeforeItsInputResetsTheConnection() {
    connection.close();

    assertThrows(SocketException.class, () -> server.getInputStream().read());
    assertThrows(IOException.class, connection::awaitExit);
  }

  @Test
  void resetThatAWriteHasSeenIsNoRegularEndOfTheOutput() throws IOException {
    server.setSoLinger(true, 0);
    server.close();

    assertThrows(
        IOException.class,
        () -> {
          while (true) {
            connection.write(DATA);
          }
        });
    assertThrows(IOException.class, connection::read);
  }
}
