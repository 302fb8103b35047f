package dev.swarm.cli.sim;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Secret;
import dev.swarm.host.ManagedPlugin;
import dev.swarm.host.ManagedPlugins;
import dev.swarm.manager.dispatcher.secret.SecretProvider;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * A secret driver that gives each task its own value. Calls are slow, and every fifth one fails.
 */
final class SimSecretDriver implements SecretProvider {
  /** The name of the generated secret with this driver, and of its file. */
  static final String SECRET = "from-vault";

  /** The managers' plugins. Without this one, the leader would refuse the generated secret. */
  static final ManagedPlugins PLUGINS =
      () ->
          List.of(
              new ManagedPlugin(
                  "vault:latest",
                  true,
                  List.of(ManagedPlugin.SECRET_PROVIDER),
                  Path.of("unused.sock"),
                  Optional.empty()));

  private final Simulation simulation;
  private int calls;

  SimSecretDriver(Simulation simulation) {
    this.simulation = simulation;
  }

  @Override
  public CompletionStage<ByteString> fetch(Secret secret, Task task) {
    CompletableFuture<ByteString> value = new CompletableFuture<>();
    Runnable answer =
        ++calls % 5 == 0
            ? () -> value.completeExceptionally(new IOException("the vault is sealed"))
            : () -> value.complete(ByteString.copyFromUtf8(valueOf(task)));
    simulation.time().after(Duration.ofMillis(10 + 300L * (calls % 4)), answer);
    return value;
  }

  private static String valueOf(Task task) {
    return "value of " + task.getId();
  }

  /** Checks the files that a new container gets. */
  static void check(Simulation simulation, Task task, Map<String, String> files) {
    boolean hasSecret =
        task.getSpec().getContainer().getSecretsList().stream()
            .anyMatch(secret -> secret.getSecretName().equals(SECRET));
    if (hasSecret && !valueOf(task).equals(files.get(SECRET))) {
      simulation.reportViolation(
          "task %s is created without its value from the secret driver".formatted(task.getId()));
    }
  }
}
