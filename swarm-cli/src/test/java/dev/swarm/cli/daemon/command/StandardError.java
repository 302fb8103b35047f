package dev.swarm.cli.daemon.command;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.function.IntSupplier;

/** Captures a command's standard error, without what other threads of the JVM log meanwhile. */
final class StandardError {
  private StandardError() {}

  /** Runs {@code command} on this thread, and returns its exit code. */
  static int capture(OutputStream captured, IntSupplier command) {
    PrintStream before = System.err;
    Thread caller = Thread.currentThread();
    OutputStream byThread =
        new OutputStream() {
          @Override
          public void write(int b) throws IOException {
            (Thread.currentThread().equals(caller) ? captured : before).write(b);
          }
        };
    System.setErr(new PrintStream(byThread, true, StandardCharsets.UTF_8));
    try {
      return command.getAsInt();
    } finally {
      System.setErr(before);
    }
  }
}
