package dev.swarm.cli.e2e.lab;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/** Runs a Linux command for each call of {@code stand-in.c}, which describes the protocol. */
final class StandInServer implements AutoCloseable {
  private static final int BUFFER_BYTES = 65_536;

  private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final UnaryOperator<List<String>> commands;

  /** {@code commands} turns a stand-in's name and arguments into the command to run. */
  StandInServer(UnaryOperator<List<String>> commands) throws IOException {
    this.commands = commands;
    inBackground(() -> {
      while (true) {
        Socket caller = listener.accept();
        inBackground(() -> serve(caller));
      }
    });
  }

  int port() {
    return listener.getLocalPort();
  }

  private void serve(Socket caller) throws IOException, InterruptedException {
    try (caller) {
      var in = new DataInputStream(caller.getInputStream());
      var out = new DataOutputStream(caller.getOutputStream());
      List<String> words = new ArrayList<>();
      for (int left = in.readInt(); left > 0; left--) {
        words.add(new String(in.readNBytes(in.readInt()), UTF_8));
      }
      Process process = new ProcessBuilder(commands.apply(words)).start();
      try {
        Thread input = inBackground(() -> sendInput(in, process));
        Thread errors = inBackground(() -> sendFrames(2, process.getErrorStream(), out));
        sendFrames(1, process.getInputStream(), out);
        errors.join();
        out.writeInt(0);
        out.writeInt(process.waitFor());
        input.join(); // a close with unread input would reset the connection
      } finally {
        RentedMachines.kill(process);
      }
    }
  }

  private static void sendInput(InputStream from, Process process) throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    try (OutputStream to = process.getOutputStream()) {
      for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
        to.write(buffer, 0, count);
        to.flush();
      }
    }
  }

  private static void sendFrames(int type, InputStream from, DataOutputStream to)
      throws IOException {
    byte[] buffer = new byte[BUFFER_BYTES];
    for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
      synchronized (to) {
        to.writeInt(type);
        to.writeInt(count);
        to.write(buffer, 0, count);
      }
    }
  }

  private interface Job {
    void run() throws IOException, InterruptedException;
  }

  private static Thread inBackground(Job job) {
    return Thread.ofPlatform()
        .daemon()
        .start(() -> {
          try {
            job.run();
          } catch (IOException | InterruptedException ended) {
            // The caller or the test has ended.
          }
        });
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
