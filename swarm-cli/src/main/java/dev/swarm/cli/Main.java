package dev.swarm.cli;

import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.config.ProcessInput;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.context.EndpointSelector;
import dev.swarm.cli.terminal.ExitCode;
import dev.swarm.cli.terminal.Sleeper;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.base.text.ProcessText;
import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.lang.reflect.InvocationTargetException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The entry point of the {@code swarm} executable. Runs client commands directly, and loads {@code
 * daemon}, {@code dashboard} and {@code demo} by reflection, because they are not on the client's
 * class path.
 */
public final class Main {
  private static final int OUTPUT_BUFFER_BYTES = 8 * 1024;

  private Main() {}

  public static void main(String[] arguments) throws Exception {
    int code = 1;
    try {
      code = run(arguments);
    } catch (Exception | Error e) {
      // The threads of a daemon that has partly started would keep the JVM alive.
      e.printStackTrace(System.err);
    }
    // System.exit would initialize a logger, which is slow. All output is already flushed.
    Runtime.getRuntime().halt(code);
  }

  static int run(String[] arguments) throws Exception {
    try {
      ProcessText.checkArguments(arguments);
    } catch (IOException e) {
      System.err.println("swarm: " + e.getMessage());
      return ExitCode.FLAGS;
    }
    int at = command(arguments);
    if (at == arguments.length) {
      return client(arguments);
    }
    return switch (arguments[at]) {
      case "daemon" ->
          handOff("dev.swarm.cli.daemon.command.DaemonCommand", without(arguments, at));
      case "dashboard" ->
          handOff("dev.swarm.cli.daemon.command.DashboardCommand", without(arguments, at));
      case "demo" -> handOff("dev.swarm.cli.daemon.command.DemoCommand", without(arguments, at));
      default -> client(arguments);
    };
  }

  /** Returns the index of the command name, after any leading flags. */
  private static int command(String[] arguments) {
    int at = 0;
    while (at < arguments.length && arguments[at].startsWith("-")) {
      at += Math.max(1, EndpointSelector.width(arguments[at]));
    }
    return Math.min(at, arguments.length);
  }

  private static String[] without(String[] arguments, int at) {
    List<String> rest = new ArrayList<>(Arrays.asList(arguments));
    rest.remove(at);
    return rest.toArray(String[]::new);
  }

  private static int client(String[] arguments) {
    PrintStream out = stream(new FileOutputStream(FileDescriptor.out), false);
    PrintStream err = errors(new FileOutputStream(FileDescriptor.err));
    try {
      CommandContext.ClientEnvironment clientEnvironment =
          new CommandContext.ClientEnvironment(
              out,
              err,
              System.in,
              ProcessInput.environment(System.getenv()),
              InstantSource.system(),
              Sleeper.real(),
              Terminal.current().showsOutput());
      int code =
          CommandDispatcher.run(Arrays.asList(arguments), Endpoint.DEFAULT, clientEnvironment);
      // A pipe's reader may stop early, as head does. A file must not be truncated silently.
      if (out.checkError() && Files.isRegularFile(Path.of("/dev/stdout"))) {
        err.print(
            "swarm: cannot write to standard output, so the file is incomplete: check for a full"
                + " disk\n");
        return code == 0 ? 1 : code;
      }
      return code;
    } catch (RuntimeException | StackOverflowError | OutOfMemoryError e) {
      err.print(internalError(e));
      return 1;
    } finally {
      out.flush();
      err.flush();
    }
  }

  /** Formats an exception as one line, with enough detail for a bug report. */
  static String internalError(Throwable error) {
    String origin =
        Arrays.stream(error.getStackTrace())
            .filter(frame -> frame.getClassName().startsWith("dev.swarm."))
            .findFirst()
            .map(frame -> " (" + frame.getFileName() + ":" + frame.getLineNumber() + ")")
            .orElse("");
    return "swarm: internal error: " + Printable.of(Reason.of(error)) + origin + "\n";
  }

  /**
   * Wraps standard error so that it flushes after each line, and messages appear while a command
   * runs.
   */
  static PrintStream errors(OutputStream to) {
    return stream(to, true);
  }

  /** Returns a UTF-8 stream regardless of the locale, because names and log lines are UTF-8. */
  private static PrintStream stream(OutputStream to, boolean byLine) {
    return new PrintStream(
        new BufferedOutputStream(to, OUTPUT_BUFFER_BYTES), byLine, StandardCharsets.UTF_8);
  }

  /**
   * Runs the daemon, dashboard or demo command by calling {@code run(String[])} of its class by
   * reflection. Returns the exit code, which is 1 if only the client is installed.
   */
  private static int handOff(String className, String[] arguments) throws Exception {
    Class<?> command;
    try {
      command = Class.forName(className);
    } catch (ClassNotFoundException e) {
      System.err.println(
          "swarm: this installation contains only the client; the daemon, dashboard and demo"
              + " commands require the full installation");
      return 1;
    }
    try {
      return (int) command.getMethod("run", String[].class).invoke(null, (Object) arguments);
    } catch (InvocationTargetException e) {
      if (e.getCause() instanceof Exception cause) {
        throw cause;
      }
      throw e;
    }
  }
}
