package dev.swarm.cli.sim;

import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.worker.engine.Dependencies;
import docker.swarmkit.v1.Task;
import java.util.Map;
import java.util.TreeMap;

/** Reads the secrets and configs that a node gives to a task. */
final class HeldFiles {
  private HeldFiles() {}

  /** Returns the contents of each target. */
  static Map<String, String> of(Task task, Dependencies given) {
    Map<String, String> files = new TreeMap<>();
    for (var reference : TaskFiles.secrets(task.getSpec())) {
      given
          .secret(reference.getSecretId(), task.getId())
          .map(secret -> secret.getSpec().getData().toStringUtf8())
          .ifPresent(value -> files.put(reference.getFile().getName(), value));
    }
    for (var reference : TaskFiles.configs(task.getSpec())) {
      given
          .config(reference.getConfigId())
          .map(config -> config.getSpec().getData().toStringUtf8())
          .ifPresent(value -> files.put(reference.getFile().getName(), value));
    }
    return files;
  }
}
