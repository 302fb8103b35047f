package dev.swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.compose.ComposeFile;
import dev.swarm.node.adopt.AdoptRequest;
import dev.swarm.node.client.DeployOptions;
import dev.swarm.node.client.DrainOptions;
import dev.swarm.node.client.ExecRequest;
import dev.swarm.node.client.JobSchedule;
import dev.swarm.node.client.LogQuery;
import dev.swarm.node.client.MaintenanceSettings;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.node.WorkerNode;
import dev.swarm.worker.runtime.DockerRuntime;
import java.lang.reflect.Array;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@SuppressWarnings("NullAway") // callers without a nullness checker pass null
class NullArgumentsTest {
  @Test
  void errorNamesTheNullArgument(@TempDir Path directory) throws Exception {
    try (WorkerNode node = WorkerNode.builder(directory).start()) {
      assertEquals("token must not be null", failure(() -> node.join(null, "127.0.0.1:1")));
      assertEquals(
          "managers must not contain null", failure(() -> node.join("token", "127.0.0.1:1", null)));
      assertEquals(
          "timeout must not be null", failure(() -> node.join(JoinRequest.of("token"), null)));
    }
  }

  private static String failure(Runnable call) {
    return assertThrows(NullPointerException.class, call::run).getMessage();
  }

  @Test
  void everyPublicMethodChecksItsArgumentsFirst(@TempDir Path directory) throws Exception {
    List<String> unchecked = new ArrayList<>();
    try (SwarmNode node = SwarmNode.builder(directory.resolve("a")).start();
        WorkerNode worker = WorkerNode.builder(directory.resolve("b")).start()) {
      SwarmClient client = node.client();
      for (Object api :
          List.of(
              node,
              worker,
              client,
              node.adoption(),
              SwarmNode.builder(directory),
              WorkerNode.builder(directory),
              DockerRuntime.withoutEngine(),
              client.services(),
              client.jobs(),
              JobSchedule.cron("@daily"),
              client.tasks(),
              client.nodes(),
              client.networks(),
              client.secrets(),
              client.configs(),
              client.stacks(),
              client.projects(),
              client.limitedJoinTokens(),
              client.moves(),
              client.updates(),
              client.drains(),
              client.volumes(),
              client.backups(),
              client.proxy(),
              client.images(),
              client.whatIf(),
              client.stats(),
              client.maintenance(),
              client.users(),
              Specs.container("web", "nginx"),
              Specs.overlay("net"),
              Specs.stack(),
              Workload.singleton("report", task -> {}),
              JoinRequest.of(""),
              InitRequest.of(""),
              AdoptRequest.defaults(),
              DeployOptions.defaults(),
              ComposeFile.project(Path.of("")),
              DrainOptions.defaults(),
              MaintenanceSettings.defaults(),
              LogQuery.all(),
              ExecRequest.of("web", "date"))) {
        check(api.getClass(), api, unchecked);
      }
    }
    for (Class<?> type :
        List.of(
            Specs.class,
            ComposeFile.class,
            DockerRuntime.class,
            SimpleEngine.class,
            Workload.class)) {
      check(type, null, unchecked);
    }
    assertEquals(List.of(), unchecked);
  }

  /** Calls each method with null for every object. Without {@code api}, only the static ones. */
  private static void check(Class<?> type, Object api, List<String> unchecked)
      throws IllegalAccessException {
    for (Method method : type.getMethods()) {
      Class<?>[] parameters = method.getParameterTypes();
      if (Arrays.stream(parameters).allMatch(Class::isPrimitive)
          || method.getName().equals("equals")
          || (api == null && !Modifier.isStatic(method.getModifiers()))) {
        continue;
      }
      Object[] defaults =
          Arrays.stream(parameters).map(each -> Array.get(Array.newInstance(each, 1), 0)).toArray();
      try {
        var _ = method.invoke(api, defaults);
        unchecked.add(method + " accepts null");
      } catch (InvocationTargetException e) {
        if (!String.valueOf(e.getCause().getMessage()).matches("\\w+ must not be null")) {
          unchecked.add(method + ": " + e.getCause());
        }
      }
    }
  }
}
