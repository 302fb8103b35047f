package dev.swarm.core.model.spec;

import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.TaskSpecOrBuilder;
import java.util.List;

/** Finds a task's references to secrets and configs, whatever its runtime. */
public final class TaskFiles {
  private TaskFiles() {}

  public static List<SecretReference> secrets(TaskSpecOrBuilder task) {
    return task.hasGeneric()
        ? task.getGeneric().getSecretsList()
        : task.getContainer().getSecretsList();
  }

  public static List<ConfigReference> configs(TaskSpecOrBuilder task) {
    return task.hasGeneric()
        ? task.getGeneric().getConfigsList()
        : task.getContainer().getConfigsList();
  }

  public static boolean any(TaskSpecOrBuilder task) {
    return !secrets(task).isEmpty() || !configs(task).isEmpty();
  }

  /** Returns the references for editing in place. */
  public static List<SecretReference.Builder> editSecrets(TaskSpec.Builder task) {
    if (task.hasContainer()) {
      return task.getContainerBuilder().getSecretsBuilderList();
    }
    return task.hasGeneric() ? task.getGenericBuilder().getSecretsBuilderList() : List.of();
  }

  /** Returns the references for editing in place. */
  public static List<ConfigReference.Builder> editConfigs(TaskSpec.Builder task) {
    if (task.hasContainer()) {
      return task.getContainerBuilder().getConfigsBuilderList();
    }
    return task.hasGeneric() ? task.getGenericBuilder().getConfigsBuilderList() : List.of();
  }
}
