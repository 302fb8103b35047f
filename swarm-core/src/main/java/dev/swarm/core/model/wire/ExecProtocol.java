package dev.swarm.core.model.wire;

import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.base.docker.PushedReference;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecInvitation;
import dev.swarm.v1.ExecInvitationAnswer;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.StopTimeout;
import dev.swarm.v1.StopTimeoutResponse;
import dev.swarm.v1.TerminalSize;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/** The limits and rules of {@code exec.proto}, shared by clients, the leader and agents. */
public final class ExecProtocol {
  /** The request that asks an agent to attach to an exec session. */
  public static final AgentMethod<ExecInvitation, ExecInvitationAnswer> INVITE =
      new AgentMethod<>("exec", ExecInvitation.parser(), ExecInvitationAnswer.parser());

  /** The most unacknowledged data messages in each direction. */
  public static final int WINDOW = 8;

  /** The number of consumed data messages that one ack message acknowledges. */
  public static final int MESSAGES_PER_ACK = 4;

  /** The most bytes in one input message, and in one output message below feature level 7. */
  public static final int CHUNK_BYTES_MAX = 32 << 10;

  /** The most bytes in one output message. Every message costs thread switches on each node. */
  public static final int OUTPUT_BYTES_MAX = 128 << 10;

  /** The size limit of a start message, which consists mostly of the command. */
  public static final int START_BYTES_MAX = 256 << 10;

  /** The most rows or columns of a terminal. */
  public static final int TERMINAL_SIZE_MAX = 65_535;

  public static final ExecInput INPUT_ACK = ExecInput.newBuilder().setAck(true).build();
  public static final ExecOutput OUTPUT_ACK = ExecOutput.newBuilder().setAck(true).build();

  /** Tells the client that a forwarded port's server has ended its output. */
  public static final ExecOutput OUTPUT_END = ExecOutput.newBuilder().setCloseStdout(true).build();

  private static final String NO_COMMAND = "specify a command";
  private static final int PORT_MAX = 65_535;
  private static final int PROGRAM_BYTES_MAX = 256;
  private static final Pattern AFTER_PROGRAM = Pattern.compile("(?s)[\\s=].*");

  public static final AgentMethod<StopTimeout, StopTimeoutResponse> STOP_TIMEOUT =
      new AgentMethod<>("stop-timeout", StopTimeout.parser(), StopTimeoutResponse.parser());

  private ExecProtocol() {}

  /** Returns why a request is invalid, if it is. Never quotes the command. */
  public static Optional<String> problem(ExecStart start) {
    if (start.getTarget().isBlank()) {
      return Optional.of("specify a service or task");
    }
    if (start.hasForward()) {
      return forwardProblem(start);
    }
    if (start.hasDebug()) {
      return debugProblem(start).or(() -> commandProblem(start));
    }
    if (start.getMainProcess()) {
      return start.getCommandCount() > 0 || hasCommandOptions(start)
          ? Optional.of("attaching to the main process allows no command or command options")
          : problem(start.getTerminal());
    }
    return start.getCommandCount() == 0 ? Optional.of(NO_COMMAND) : commandProblem(start);
  }

  private static Optional<String> forwardProblem(ExecStart start) {
    if (start.getForward().getPort() < 1 || start.getForward().getPort() > PORT_MAX) {
      return Optional.of("the port must be from 1 to 65535");
    }
    return start.getCommandCount() > 0
            || start.hasDebug()
            || start.hasTerminal()
            || hasNodeOptions(start)
        ? Optional.of("a forwarded port allows no command, image, terminal or command options")
        : Optional.empty();
  }

  private static Optional<String> debugProblem(ExecStart start) {
    if (start.getCommandCount() > 0 || start.getMainProcess()) {
      return Optional.of("a debug container allows no command in the task itself");
    }
    if (start.getDetach()) {
      return Optional.of("a debug container ends with its session, so it cannot be detached");
    }
    String image = start.getDebug().getImage();
    // A node may have another stack's pushed image.
    return PushedReference.isPushed(image)
        ? Optional.of("a debug container cannot use a pushed image; use an image from a registry")
        : ImageReference.flaw(image);
  }

  private static List<String> command(ExecStart start) {
    return start.hasDebug() ? start.getDebug().getCommandList() : start.getCommandList();
  }

  private static Optional<String> commandProblem(ExecStart start) {
    List<String> command = command(start);
    if (!command.isEmpty() && command.getFirst().isEmpty()) {
      return Optional.of(NO_COMMAND);
    }
    if (command.stream().anyMatch(word -> word.indexOf('\0') >= 0)) {
      return Optional.of("the command must not contain a NUL character");
    }
    return optionProblem(start).or(() -> problem(start.getTerminal()));
  }

  /** Returns why a terminal size is invalid, if it is. */
  public static Optional<String> problem(TerminalSize size) {
    return Integer.compareUnsigned(size.getRows() | size.getColumns(), TERMINAL_SIZE_MAX) > 0
        ? Optional.of("a terminal must have 0 to 65535 rows and columns")
        : Optional.empty();
  }

  private static Optional<String> optionProblem(ExecStart start) {
    if (start.getEnvList().stream()
        .anyMatch(entry -> entry.indexOf('=') < 1 || entry.contains("\0"))) {
      return Optional.of("a variable must have the form NAME=VALUE, without a NUL character");
    }
    if ((start.getRunAs() + start.getWorkingDir()).chars().anyMatch(Character::isISOControl)) {
      return Optional.of("the user and the working directory must not contain a control character");
    }
    if (!start.getWorkingDir().isEmpty() && !start.getWorkingDir().startsWith("/")) {
      return Optional.of("the working directory must be an absolute path");
    }
    return start.getDetach() && (start.getStdin() || start.hasTerminal())
        ? Optional.of("a detached command cannot have input or a terminal")
        : Optional.empty();
  }

  private static boolean hasCommandOptions(ExecStart start) {
    return !start.getRunAs().isEmpty()
        || start.getEnvCount() > 0
        || !start.getWorkingDir().isEmpty()
        || start.getDetach();
  }

  /** Whether the request has a field that an older node would ignore. */
  public static boolean hasNodeOptions(ExecStart start) {
    return hasCommandOptions(start) || start.getMainProcess();
  }

  /** Whether the request needs the feature {@code TASK_ACCESS}. */
  public static boolean needsTaskAccess(ExecStart start) {
    return start.hasForward() || start.hasDebug();
  }

  /** Returns the operation for an error message, such as {@code exec}. It follows "cannot". */
  public static String operation(ExecStart start) {
    return start.hasForward() ? "forward port " + start.getForward().getPort() : "exec";
  }

  /** Returns the audit log's fields for the port, or for the program and the image. */
  public static String auditFields(ExecStart start) {
    if (start.hasForward()) {
      return "port=" + start.getForward().getPort();
    }
    String image = start.hasDebug() ? " image=" + start.getDebug().getImage() : "";
    return "program=" + program(start) + image;
  }

  /** Returns the audit log's words for a session's regular end. */
  public static String outcome(ExecStart start, int exitCode) {
    if (start.hasForward()) {
      return start.getForward().getCheckOnly() ? "checked" : "closed";
    }
    return start.getDetach() ? "detached" : "exited with code " + exitCode;
  }

  /**
   * Returns the program's name for the audit log. A mistakenly quoted command line or a leading
   * {@code NAME=value} is cut off, because it may contain a password.
   */
  public static String program(ExecStart start) {
    if (start.getMainProcess()) {
      return "(main)";
    }
    String first = command(start).isEmpty() ? "(default)" : command(start).getFirst();
    return Excerpt.of(AFTER_PROGRAM.matcher(first).replaceFirst("..."), PROGRAM_BYTES_MAX);
  }
}
