package dev.swarm.core.model.wire;

import dev.swarm.v1.ExecInput;
import dev.swarm.v1.ExecInvitation;
import dev.swarm.v1.ExecInvitationAnswer;
import dev.swarm.v1.ExecOutput;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.StopTimeout;
import dev.swarm.v1.StopTimeoutResponse;
import dev.swarm.v1.TerminalSize;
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
    if (start.getMainProcess()) {
      return start.getCommandCount() > 0 || hasCommandOptions(start)
          ? Optional.of("attaching to the main process allows no command or command options")
          : problem(start.getTerminal());
    }
    if (start.getCommandCount() == 0 || start.getCommand(0).isEmpty()) {
      return Optional.of("specify a command");
    }
    if (start.getCommandList().stream().anyMatch(word -> word.indexOf('\0') >= 0)) {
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

  /**
   * Returns the program's name for the audit log. A mistakenly quoted command line or a leading
   * {@code NAME=value} is cut off, because it may contain a password.
   */
  public static String program(ExecStart start) {
    if (start.getMainProcess()) {
      return "(main)";
    }
    String first = start.getCommandCount() == 0 ? "" : start.getCommand(0);
    return Excerpt.of(AFTER_PROGRAM.matcher(first).replaceFirst("..."), PROGRAM_BYTES_MAX);
  }
}
