package dev.swarm.worker.driver.process;

import com.google.protobuf.Duration;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.model.spec.Defaults;
import dev.swarm.v1.ProcessSpec;
import dev.swarm.worker.engine.EngineException;
import docker.swarmkit.v1.GenericRuntimeSpec;
import docker.swarmkit.v1.Task;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The validated command, environment and stop settings of a task that runs as a host process.
 * Defaults are already applied.
 *
 * @param command the program's absolute path, then its arguments
 * @param environment {@code NAME=value} entries
 * @param directory the absolute working directory; empty for the task's own directory
 * @param signal the stop signal's name without SIG
 */
record ProcessCommand(
    List<String> command,
    List<String> environment,
    String directory,
    String signal,
    java.time.Duration grace) {
  static final String KIND = "process";
  static final String PATH = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";
  private static final Pattern SIGNAL = Pattern.compile("[A-Z0-9+-]{1,12}");
  private static final Pattern VARIABLE =
      Pattern.compile("[A-Za-z_][A-Za-z0-9_]*=.*", Pattern.DOTALL);

  static ProcessCommand of(Task task, TaskUsers users) {
    ProcessSpec spec = parse(task.getSpec().getGeneric());
    if (spec.getCommandCount() == 0 || spec.getCommand(0).isEmpty()) {
      throw new EngineException("a process task needs a command");
    }
    checkUser(spec.getUser(), users);
    boolean isPath = spec.getDir().startsWith("/") && spec.getDir().indexOf('\0') < 0;
    if (!spec.getDir().isEmpty() && !isPath) {
      throw new EngineException("the working directory of a process task must be an absolute path");
    }
    spec.getEnvList().forEach(ProcessCommand::checkVariable);
    List<String> command = new ArrayList<>(spec.getCommandList());
    if (command.stream().anyMatch(word -> word.indexOf('\0') >= 0)) {
      throw new EngineException("the command of a process task cannot contain a NUL byte");
    }
    command.set(0, executable(command.getFirst(), path(spec.getEnvList())));
    return new ProcessCommand(
        List.copyOf(command),
        spec.getEnvList(),
        spec.getDir(),
        signal(spec.getStopSignal()),
        spec.hasStopGracePeriod()
            ? duration(spec.getStopGracePeriod())
            : Defaults.STOP_GRACE_PERIOD);
  }

  ProcessCommand withVariables(List<String> more) {
    List<String> all = Stream.concat(environment.stream(), more.stream()).toList();
    return new ProcessCommand(command, all, directory, signal, grace);
  }

  private static void checkUser(String wanted, TaskUsers users) {
    String kept =
        switch (users) {
          case TaskUsers.Own own -> "as the daemon's user only";
          case TaskUsers.Shared shared -> "as " + shared.name() + " only";
          case TaskUsers.Range range -> "as automatically assigned users, one per task";
        };
    boolean fits =
        users instanceof TaskUsers.Shared(String name, TaskUser user) && wanted.equals(name);
    if (!wanted.isEmpty() && !fits) {
      throw new EngineException(
          "cannot run the task as the requested user: this node runs processes " + kept);
    }
  }

  private static ProcessSpec parse(GenericRuntimeSpec generic) {
    try {
      return ProcessSpec.parseFrom(generic.getPayload().getValue());
    } catch (InvalidProtocolBufferException e) {
      throw new EngineException("cannot parse the task's process spec", e);
    }
  }

  private static void checkVariable(String variable) {
    if (!VARIABLE.matcher(variable).matches() || variable.indexOf('\0') >= 0) {
      throw new EngineException(
          TaskPhrase.INVALID_VARIABLE.text(
              "for a process (expected NAME=VALUE, with only letters, digits and underscores in"
                  + " NAME): "
                  + variable.split("=", 2)[0]));
    }
  }

  private static String path(List<String> environment) {
    return environment.stream()
        .filter(variable -> variable.startsWith("PATH="))
        .map(variable -> variable.substring("PATH=".length()))
        .reduce(PATH, (first, last) -> last);
  }

  private static String executable(String name, String path) {
    if (name.contains("/")) {
      if (!Path.of(name).isAbsolute()) {
        throw new EngineException(
            "the task's executable must be a name in PATH or an absolute path: " + name);
      }
      return check(Path.of(name));
    }
    for (String directory : path.split(":", -1)) {
      Path candidate = Path.of(directory, name);
      if (candidate.isAbsolute() && Files.isRegularFile(candidate)) {
        return check(candidate);
      }
    }
    throw new EngineException(TaskPhrase.NO_EXECUTABLE.text("in PATH: " + name));
  }

  private static String check(Path executable) {
    if (!Files.isRegularFile(executable)) {
      throw new EngineException("no such program on this node: " + executable);
    }
    if (!Files.isExecutable(executable)) {
      throw new EngineException("the task's program is not executable: " + executable);
    }
    return executable.toString();
  }

  private static String signal(String name) {
    String upper = name.isEmpty() ? "TERM" : name.toUpperCase(Locale.ROOT);
    String plain = upper.startsWith("SIG") ? upper.substring(3) : upper;
    if (!SIGNAL.matcher(plain).matches()) {
      throw new EngineException("invalid signal: " + name);
    }
    return plain;
  }

  private static java.time.Duration duration(Duration sent) {
    return java.time.Duration.ofSeconds(Math.max(0, sent.getSeconds()), sent.getNanos());
  }
}
