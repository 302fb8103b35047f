package dev.swarm.core.model.spec;

import com.google.protobuf.InvalidProtocolBufferException;
import dev.swarm.v1.ProcessSpec;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Finds the secrets that a task gets as environment variables: those with the target {@code
 * env:VARIABLE}. A field of its own would not survive the docker CLI, which drops unknown fields in
 * updates and unknown keys in stack files.
 */
public final class SecretVariables {
  public static final String PREFIX = "env:";

  /** The plugin that an engine advertises if it sets such variables. */
  public static final PluginDescription PLUGIN =
      PluginDescription.newBuilder().setType("Secret").setName("env").build();

  static final String PROCESS = "process";
  private static final Pattern TARGET = Pattern.compile(PREFIX + "[A-Za-z_][A-Za-z0-9_]{0,254}");

  private SecretVariables() {}

  public static boolean isVariable(SecretReference secret) {
    return isVariable(secret.getFile().getName());
  }

  public static boolean isVariable(String target) {
    return TARGET.matcher(target).matches();
  }

  /** Returns the variable's name, for a reference that is a variable. */
  public static String name(SecretReference secret) {
    return secret.getFile().getName().substring(PREFIX.length());
  }

  public static List<SecretReference> in(TaskSpec task) {
    return TaskFiles.secrets(task).stream().filter(SecretVariables::isVariable).toList();
  }

  /** Whether the task needs {@link #PLUGIN}. A custom runtime reads secrets by any target. */
  public static boolean needPlugin(TaskSpec task) {
    return (task.hasContainer() || isProcess(task)) && !in(task).isEmpty();
  }

  /** Returns the {@code NAME=value} entries that the spec of a container or process itself sets. */
  public static List<String> plainEnvironment(TaskSpec task) {
    try {
      return isProcess(task)
          ? ProcessSpec.parseFrom(task.getGeneric().getPayload().getValue()).getEnvList()
          : task.getContainer().getEnvList();
    } catch (InvalidProtocolBufferException e) {
      return List.of(); // the worker rejects the task
    }
  }

  private static boolean isProcess(TaskSpec task) {
    return task.getGeneric().getKind().equalsIgnoreCase(PROCESS);
  }
}
