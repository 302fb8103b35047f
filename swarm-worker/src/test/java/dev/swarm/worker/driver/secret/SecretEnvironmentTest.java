package dev.swarm.worker.driver.secret;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.SimpleEngine;
import docker.swarmkit.v1.Secret;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.Task;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the values of secret variables. Its fixtures also serve the engines' tests. */
public final class SecretEnvironmentTest {
  /** Returns the task with the secret "key" as {@code variable}. */
  public static Task withVariable(Task task, String variable) {
    SecretReference.Builder secret =
        SecretReference.newBuilder().setSecretId("s1").setSecretName("key");
    secret.getFileBuilder().setName("env:" + variable);
    Task.Builder next = task.toBuilder();
    if (task.getSpec().hasGeneric()) {
      next.getSpecBuilder().getGenericBuilder().addSecrets(secret);
    } else {
      next.getSpecBuilder().getContainerBuilder().addSecrets(secret);
    }
    return next.build();
  }

  public static Dependencies key(String value) {
    return key(Secret.newBuilder(), ByteString.copyFromUtf8(value));
  }

  public static Dependencies templatedKey(String value) {
    Secret.Builder secret = Secret.newBuilder();
    secret.getSpecBuilder().getTemplatingBuilder().setName("golang");
    return key(secret, ByteString.copyFromUtf8(value));
  }

  private static Dependencies key(Secret.Builder secret, ByteString value) {
    secret.setId("s1").getSpecBuilder().setData(value);
    return new AssignmentSet(
        "1", new TreeMap<>(), new TreeMap<>(Map.of("s1", secret.build())), new TreeMap<>());
  }

  private static SecretEnvironment resolve(Dependencies dependencies) {
    return SecretEnvironment.resolve(withVariable(Task.getDefaultInstance(), "KEY"), dependencies);
  }

  private static void assertFails(Dependencies dependencies, String cause) {
    String message =
        String.valueOf(
            assertThrows(EngineException.class, () -> resolve(dependencies)).getMessage());
    assertTrue(message.startsWith("cannot set the variable KEY from secret key: "), message);
    assertTrue(message.contains(cause) && !message.contains("hush"), message);
  }

  @Test
  void onlyOneTrailingLineBreakIsDropped() {
    Map.of("a", "a", "a\n", "a", "a\r\n", "a", "a\n\n", "a\n", " a\nb ", " a\nb ", "\n", "")
        .forEach((stored, value) ->
            assertEquals(List.of("KEY=" + value), resolve(key(stored)).entries()));
  }

  @Test
  void unusableValuesFailWithoutBeingQuoted() {
    assertFails(AssignmentSet.EMPTY, "did not send");
    assertFails(key("hush\0"), "NUL byte");
    assertFails(
        key(Secret.newBuilder(), ByteString.copyFrom("hush\u00ff", StandardCharsets.ISO_8859_1)),
        "UTF-8");
    assertFails(key("\u00e4".repeat(65_534)), "128 KiB");
    assertEquals(131_071, resolve(key("x".repeat(131_067))).entries().getFirst().length());
  }

  @Test
  void redactionCoversQuotedEntriesAndSingleLines() {
    SecretEnvironment secrets = resolve(key("a\"$1\\E\n\n second.line\n"));
    assertEquals("invalid \"KEY=[secret]", secrets.redact("invalid \"KEY=a\\\"$1\n..."));
    assertEquals("[secret], [secret]; MONKEY=1", secrets.redact("second.line, a\"$1\\E; MONKEY=1"));
    assertEquals("plain", resolve(key("\n")).redact("plain"));
  }

  @Test
  void simpleEngineReadsAVariableByItsTarget() {
    Task task = withVariable(Task.newBuilder().setId("t1").build(), "KEY");
    try (SimpleEngine engine =
        SimpleEngine.of(
            "container", context -> assertEquals(4, context.secret("env:KEY").length))) {
      var offer = engine.describe().toCompletableFuture().join();
      assertTrue(offer.engine().getPluginsList().contains(SecretVariables.PLUGIN));
      var exit =
          engine
              .prepare(task, key("hush"))
              .thenCompose(_ -> engine.start(task))
              .thenCompose(_ -> engine.await(task));
      assertEquals("", exit.toCompletableFuture().join().failure());
    }
  }
}
