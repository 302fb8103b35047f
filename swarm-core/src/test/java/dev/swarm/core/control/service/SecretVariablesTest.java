package dev.swarm.core.control.service;

import static dev.swarm.core.stage.ServiceSpecFixtures.global;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Change;
import dev.swarm.v1.ProcessSpec;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which secrets may be environment variables, and where their tasks run. */
class SecretVariablesTest {
  private final ClusterFixture cluster = new ClusterFixture();
  private final String secretId;

  SecretVariablesTest() {
    cluster.cluster(FeatureLevel.MINIMUM, 5);
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request
        .getSpecBuilder()
        .setData(ByteString.copyFromUtf8("hush"))
        .getAnnotationsBuilder()
        .setName("key");
    secretId = cluster.accept(SecretControl.create(request.build())).getSecret().getId();
  }

  private ServiceSpec withTargets(ServiceSpec base, String... targets) {
    ServiceSpec.Builder spec = base.toBuilder();
    TaskSpec.Builder task = spec.getTaskBuilder();
    for (String target : targets) {
      (task.hasGeneric()
              ? task.getGenericBuilder().addSecretsBuilder()
              : task.getContainerBuilder().addSecretsBuilder())
          .setSecretId(secretId)
          .setSecretName("key")
          .getFileBuilder()
          .setName(target);
    }
    return spec.build();
  }

  /** Returns a spec that sets the variable PLAIN itself. */
  private ServiceSpec spec(String runtime, String... targets) {
    ServiceSpec.Builder spec = replicated("web", 1).toBuilder();
    if (runtime.equals("container")) {
      spec.getTaskBuilder().getContainerBuilder().addEnv("PLAIN=1");
    } else {
      ProcessSpec process = ProcessSpec.newBuilder().addCommand("true").addEnv("PLAIN=1").build();
      spec.getTaskBuilder().getGenericBuilder().setKind(runtime).setPayload(Any.pack(process));
    }
    return withTargets(spec.build(), targets);
  }

  private ServiceId create(ServiceSpec spec) {
    var request = CreateServiceRequest.newBuilder().setSpec(spec).build();
    String id = cluster.accept(ServiceControl.create(request)).getService().getId();
    cluster.run();
    return new ServiceId(id);
  }

  private void assertRejected(ServiceSpec spec, String text) {
    String message =
        String.valueOf(assertThrows(AssertionError.class, () -> create(spec)).getMessage());
    assertTrue(message.contains(text), message);
  }

  @ParameterizedTest
  @ValueSource(strings = {"container", "process"})
  void duplicatesAndClashesAreRejected(String runtime) {
    assertRejected(spec(runtime, "env:KEY", "env:KEY"), "two secrets have the target 'env:KEY'");
    assertRejected(spec(runtime, "env:PLAIN"), "PLAIN is set both directly and from a secret");
    create(spec(runtime, "env:KEY", "env:_other2"));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"env:", "env:1A", "env:A=B", "env:A B", "env:a.b", "env:A\n", "env:\u00e4"})
  void invalidNamesAreRejected(String target) {
    assertRejected(spec("container", target), "does not name a valid environment variable");
  }

  @Test
  void aProcessStillGetsNoFiles() {
    assertRejected(spec("process", "env:KEY", "key"), "with the target env:VARIABLE");
  }

  @Test
  void aStoredFileTargetThatOnlyStartsLikeAVariableCanBeUpdated() {
    ServiceSpec stored = spec("container", "env:prod.txt");
    assertEquals(Optional.empty(), ServiceSpecValidator.check(true, stored, Optional.of(stored)));
    assertEquals(List.of(), SecretVariables.in(stored.getTask()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"container", "process", "global"})
  void tasksWaitForANodeThatReportsSupport(String kind) {
    NodeId node = cluster.node("n1");
    cluster.runtimes(node, "container", "process");
    ServiceId id =
        create(
            kind.equals("global") ? withTargets(global("web"), "env:KEY") : spec(kind, "env:KEY"));
    Task waiting = cluster.only(cluster.liveTasks(id));
    assertEquals(TaskState.PENDING, waiting.state());
    String error = cluster.apiTask(waiting.id()).getStatus().getErr();
    assertTrue(error.contains("missing plugin on 1 node: secret env"), error);

    NodeDescription.Builder description = cluster.node(node).description().toBuilder();
    description.getEngineBuilder().addPlugins(SecretVariables.PLUGIN);
    cluster.apply(new Change.PutNode(cluster.node(node).withDescription(description.build())));
    cluster.run();
    assertEquals(TaskState.RUNNING, cluster.only(cluster.liveTasks(id)).state());
  }
}
