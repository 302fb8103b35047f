package dev.swarm.worker.engine;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.spec.TaskFiles;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.Task;
import java.util.HashMap;
import java.util.Map;

/** The contents of one task's secrets and configs, by target. */
record PreparedFiles(Map<String, ByteString> secrets, Map<String, ByteString> configs) {
  static final PreparedFiles NONE = new PreparedFiles(Map.of(), Map.of());

  /** Copies only what the task's spec names, because the node also holds other tasks' secrets. */
  static PreparedFiles of(Task task, Dependencies known) {
    Map<String, ByteString> secrets = new HashMap<>();
    for (SecretReference secret : TaskFiles.secrets(task.getSpec())) {
      secrets.put(
          secret.getFile().getName(),
          known
              .secret(secret.getSecretId(), task.getId())
              .orElseThrow(() -> missing("secret " + secret.getSecretName()))
              .getSpec()
              .getData());
    }
    Map<String, ByteString> configs = new HashMap<>();
    for (ConfigReference config : TaskFiles.configs(task.getSpec())) {
      if (config.hasFile()) {
        configs.put(
            config.getFile().getName(),
            known
                .config(config.getConfigId())
                .orElseThrow(() -> missing("config " + config.getConfigName()))
                .getSpec()
                .getData());
      }
    }
    return new PreparedFiles(secrets, configs);
  }

  private static EngineException missing(String what) {
    return new EngineException("cannot prepare the task: the managers did not send " + what);
  }
}
