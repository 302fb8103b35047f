package dev.swarm.cli.client.command.framework;

import java.io.PrintStream;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/**
 * A shutdown hook that prints a message if the user presses Ctrl-C while a command waits. Closing
 * it removes the hook.
 */
public final class InterruptHook implements AutoCloseable {
  private final Thread hook;

  private InterruptHook(Thread hook) {
    this.hook = hook;
  }

  /** Installs a hook that prints {@code message} on Ctrl-C and exits with code 0. */
  public static InterruptHook install(PrintStream out, Supplier<String> message) {
    return install(out, message, () -> 0);
  }

  /** Installs a hook that prints {@code message} on Ctrl-C and exits with {@code code}. */
  public static InterruptHook install(PrintStream out, Supplier<String> message, IntSupplier code) {
    Thread hook =
        new Thread(() -> {
          out.print(message.get());
          out.flush();
          Runtime.getRuntime().halt(code.getAsInt());
        });
    Runtime.getRuntime().addShutdownHook(hook);
    return new InterruptHook(hook);
  }

  @Override
  public void close() {
    try {
      Runtime.getRuntime().removeShutdownHook(hook);
    } catch (IllegalStateException e) {
      // The JVM is already shutting down and runs the hook.
      return;
    }
  }
}
