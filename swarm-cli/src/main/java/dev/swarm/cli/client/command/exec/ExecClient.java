package dev.swarm.cli.client.command.exec;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.connection.DaemonErrorException;
import dev.swarm.cli.connection.ExecFrame;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.connection.UpgradedConnection;
import dev.swarm.cli.json.ExecBodies;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.cli.json.SwarmBodies.ExecOptions;
import dev.swarm.cli.json.SwarmBodies.ExecSelection;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.cli.terminal.Terminal;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.wire.ExecPull;
import dev.swarm.core.model.wire.ExecWait;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Opens exec sessions, and connects them to the client's standard streams and terminal. */
public final class ExecClient {
  /** Tells a failure of the swarm from the command's own exit code, as in {@code docker run}. */
  public static final int NOT_RUN = 125;

  private static final ExecOptions NO_OPTIONS = new ExecOptions("", List.of(), "", false);

  private final CommandContext context;
  private final boolean input;
  private final boolean tty;
  private ExecOptions options = NO_OPTIONS;
  private Optional<String> node = Optional.empty();
  private Optional<String> debugImage = Optional.empty();

  /** Rejects input through a pseudo-terminal unless standard input is a terminal. */
  public ExecClient(CommandContext context, boolean input, boolean tty) {
    this.context = context;
    this.input = input;
    this.tty = tty;
    if (input && tty && !Terminal.current().suppliesInput()) {
      throw UsageError.flag("standard input is not a terminal: use -i without -t in a pipe");
    }
  }

  /** Returns the flags that {@link #withOptions} reads. */
  public static List<Flag> optionFlags() {
    return List.of(
        Flag.toggle("detach", "Leave the command running in the background").withLetter('d'),
        Flag.list("env", "NAME=VALUE", "Set a variable").withLetter('e'),
        Flag.value("user", "user", "Run as this user").withLetter('u'),
        Flag.value("workdir", "directory", "Run in this directory").withLetter('w'));
  }

  /**
   * Returns a client with the options of {@link #optionFlags}. A detached command has no streams.
   */
  public static ExecClient withOptions(
      CommandContext context, ParsedFlags flags, boolean input, boolean tty) {
    Map<String, String> environment = context.clientEnvironment().environment();
    List<String> variables =
        flags.all("env").stream()
            .filter(word -> word.contains("=") || environment.containsKey(word))
            .map(word -> word.contains("=") ? word : word + "=" + environment.get(word))
            .toList();
    boolean detach = flags.on("detach");
    ExecClient client = new ExecClient(context, input && !detach, tty && !detach);
    client.options = new ExecOptions(flags.text("user"), variables, flags.text("workdir"), detach);
    return client;
  }

  void selectNode(String reference) {
    node = Optional.of(reference);
  }

  public boolean hasInput() {
    return input;
  }

  public boolean hasTerminal() {
    return tty;
  }

  /** Runs a command, and returns its exit code. */
  int run(String target, List<String> command) throws IOException {
    return relay(
        open(target, command, new ExecSelection(false, false, "")),
        context.clientEnvironment().in(),
        target);
  }

  /** Runs a command in a debug container of {@code image}, and returns its exit code. */
  int runInImage(String image, String target, List<String> command) throws IOException {
    context.require(ClusterFeature.TASK_ACCESS);
    debugImage = Optional.of(image);
    for (boolean first = true; ; first = false) {
      try {
        return run(target, command);
      } catch (DaemonErrorException e) {
        // The node has already waited, so the next request needs no pause.
        if (!ExecPull.isUnfinished(e.getMessage())) {
          throw e;
        }
        if (first) {
          context.warn("Waiting for the task's node to pull " + image);
        }
      }
    }
  }

  /**
   * Waits for a service's newest version, and runs a command in it. Reports a failure, and then
   * returns {@link #NOT_RUN}.
   */
  public int runInNewestVersion(String target, List<String> command) {
    try {
      return relay(awaitNewestVersion(target, command), context.clientEnvironment().in(), target);
    } catch (IOException e) {
      CommandContext.report(context.err(), e);
      return NOT_RUN;
    }
  }

  private UpgradedConnection awaitNewestVersion(String target, List<String> command)
      throws IOException {
    DaemonPoller poller = new DaemonPoller(context, "the new version");
    Optional<String> deploy = Optional.empty();
    while (true) {
      try {
        return open(target, command, new ExecSelection(false, true, deploy.orElse("")));
      } catch (DaemonErrorException e) {
        Optional<String> warning = ExecWait.warning(e.getMessage());
        if (warning.isPresent()) {
          context.warn("WARNING: " + warning.get());
          return open(target, command, new ExecSelection(false, false, ""));
        }
        String awaited = ExecWait.awaitedDeploy(e.getMessage()).orElseThrow(() -> e);
        if (deploy.isEmpty()) {
          context.warn(
              "Waiting for the new version of "
                  + target
                  + "; 'swarm stack status' shows the progress, and 'swarm exec' reaches any"
                  + " version.");
        }
        deploy = Optional.of(awaited);
      }
      poller.pause();
    }
  }

  /** Starts a task that waits for its client, and returns the exit code of its main process. */
  public int attach(String task, InputStream in) throws IOException {
    return relay(open(task, List.of(), new ExecSelection(true, false, "")), in, task);
  }

  /** Sends input to a running task's main process until that exits, and discards its output. */
  public void sendInput(String task, InputStream in) throws IOException {
    try (UpgradedConnection connection =
        open(task, List.of(), new ExecSelection(true, false, ""))) {
      ExecStreams streams = new ExecStreams(connection);
      PrintStream nowhere = new PrintStream(OutputStream.nullOutputStream());
      streams.forwardInput(in);
      var _ = streams.copyOutput(nowhere, nowhere);
    }
  }

  private UpgradedConnection open(String target, List<String> command, ExecSelection selection)
      throws IOException {
    Optional<List<Long>> console = Optional.empty();
    if (tty) {
      Terminal.Size size = Terminal.current().size();
      console = Optional.of(List.of((long) size.rows(), (long) size.columns()));
    }
    var body =
        new SwarmBodies.Exec(
            Optional.of(target),
            input,
            tty,
            debugImage.isPresent() ? Optional.empty() : Optional.of(command),
            node,
            console,
            options,
            selection,
            Optional.empty(),
            debugImage.map(image -> new ExecBodies.DebugContainer(image, command)));
    return context
        .api()
        .upgrade(RequestTarget.of("swarm", "exec"), RecordJson.write(body), ExecFrame.PROTOCOL);
  }

  private int relay(UpgradedConnection connection, InputStream in, String target)
      throws IOException {
    ExecStreams streams = new ExecStreams(connection);
    int code = copy(connection, streams, in);
    if (code != 0 && streams.isProgramMissing()) {
      context.warn(
          ("The task's image lacks the program. For a shell beside the task, run 'swarm exec"
                  + " --image busybox %s'.")
              .formatted(target));
    }
    return code;
  }

  private int copy(UpgradedConnection connection, ExecStreams streams, InputStream in)
      throws IOException {
    Runnable restore = () -> {};
    try (connection) {
      if (input && tty) {
        restore = Terminal.current().enterRawMode();
      }
      if (tty) {
        streams.forwardResizes();
      }
      if (input) {
        streams.forwardInput(in);
      }
      return streams.copyOutput(context.out(), context.err());
    } finally {
      restore.run();
    }
  }
}
