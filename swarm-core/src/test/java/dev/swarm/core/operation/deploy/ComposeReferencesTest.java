package dev.swarm.core.operation.deploy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.v1.StackService;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.TaskSpec;
import java.io.ByteArrayInputStream;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ComposeReferencesTest {
  private static final String FILE =
      """
      services:
        web: {image: x, secrets: [pin, key], configs: [motd], credential_spec: {config: cred}}
      secrets: {key: {content: a}, pin: {external: {name: pincode}}}
      configs: {motd: {content: hello}, cred: {content: "{}"}}
      """;

  @Test
  void secretsConfigsAndTheCredentialSpecGetTheIdsOfTheirObjects() throws Exception {
    StackService web =
        ComposeFile.read(new ByteArrayInputStream(FILE.getBytes(UTF_8)), Map.of())
            .toSpec("app", false)
            .getServices(0);
    StackCluster cluster =
        (StackCluster)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {StackCluster.class},
                (_, method, arguments) ->
                    method.getName().equals("pushedImage")
                        ? Optional.empty()
                        : Optional.of("id-" + arguments[arguments.length - 1]));

    ContainerSpec container =
        new ServiceSpecResolver(cluster).resolve(web, Optional.empty()).getTask().getContainer();

    assertEquals(
        List.of("id-app_key", "id-pincode"),
        container.getSecretsList().stream().map(SecretReference::getSecretId).toList());
    assertEquals(
        List.of("id-app_cred", "id-app_motd"),
        container.getConfigsList().stream().map(ConfigReference::getConfigId).toList());
    assertEquals("id-app_cred", container.getPrivileges().getCredentialSpec().getConfig());
  }

  private static TaskSpec task(String service) throws Exception {
    String file = "services: {web: {%s}}\nsecrets: {key: {content: a}}".formatted(service);
    return ComposeFile.read(new ByteArrayInputStream(file.getBytes(UTF_8)), Map.of())
        .toSpec("app", false)
        .getServices(0)
        .getSpec()
        .getTask();
  }

  @Test
  void aTargetMakesASecretAVariable() throws Exception {
    for (String runtime : List.of("image: x", "runtime: process, command: x")) {
      TaskSpec task = task(runtime + ", secrets: [{source: key, target: 'env:KEY'}]");
      assertEquals("app_key", SecretVariables.in(task).getFirst().getSecretName());
    }
    Exception e =
        assertThrows(
            ComposeError.class, () -> task("image: x, secrets: [{source: key, env: KEY}]"));
    assertTrue(e.toString().contains("target: env:VARIABLE"), e::toString);
  }
}
