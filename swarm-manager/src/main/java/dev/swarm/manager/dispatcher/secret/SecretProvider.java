package dev.swarm.manager.dispatcher.secret;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Secret;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Fetches a task's value of a secret that has a driver. */
@FunctionalInterface
public interface SecretProvider {
  SecretProvider NONE =
      (secret, task) ->
          CompletableFuture.failedFuture(new IOException("this manager has no secret drivers"));

  /** Does not block. The stage always completes, and a failure's message contains no value. */
  CompletionStage<ByteString> fetch(Secret secret, Task task);
}
