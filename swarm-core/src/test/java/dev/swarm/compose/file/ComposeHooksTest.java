package dev.swarm.compose.file;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.project.ProjectJob;
import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.testing.ComposeFixture;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ComposeHooksTest {
  @TempDir Path folder;

  private ComposeFile read(String file) throws IOException {
    return ComposeFile.project(ComposeFixture.write(folder, "== compose.yaml\n" + file))
        .variables(Map.of("KEY", "k"))
        .read();
  }

  @Test
  void hooksKeepTheirSettingsAndAJobRunsOnlyPostStart() throws IOException {
    ComposeFile file =
        read(
            """
            services:
              web:
                image: web
                pre_start:
                  - {command: migrate --all, image: web}
                  - {image: busybox, per_replica: true}
                post_start:
                  - command: [chown, "1", /data]
                    user: root
                    privileged: true
                    working_dir: /data
                    environment: [A=b, KEY, UNSET]
                pre_stop: [{command: "sh -c 'echo {{bye}}'"}]
            """);
    ServiceSpec web = file.toSpec("app", true).getServices(0).getSpec();

    ContainerSpec container = web.getTask().getContainer();
    var chown =
        new LifecycleHook(
            List.of("chown", "1", "/data"),
            "root",
            "/data",
            List.of("A=b", "KEY=k"),
            true,
            "",
            false);
    assertEquals(
        List.of(
            LifecycleHook.of("migrate", "--all"),
            new LifecycleHook(List.of(), "", "", List.of(), false, "busybox", true)),
        LifecycleHooks.PRE_START.in(container));
    assertEquals(List.of(chown), LifecycleHooks.POST_START.in(container));
    assertEquals(
        List.of(LifecycleHook.of("sh", "-c", "echo {{bye}}")),
        LifecycleHooks.PRE_STOP.in(container));
    assertEquals(
        List.of(chown),
        LifecycleHooks.allIn(ProjectJob.of(web, List.of()).getTask().getContainer()));
    assertEquals(List.of(), file.warnings());
  }

  @Test
  void manualJobIsIgnoredWithAWarningAndAScheduledJobIsRejected() throws IOException {
    String file = "services: {web: {image: web}}\njobs: {dump: {image: db, triggers: {%s}}}";

    ComposeFile manual = read(file.formatted("manual: true"));
    assertEquals(1, manual.toSpec("app", true).getServicesCount());
    assertEquals(List.of("Ignoring unsupported options: jobs"), manual.warnings());

    ComposeFile scheduled = read(file.formatted("schedule: ['0 * * * *']"));
    String message =
        assertThrows(ComposeError.class, () -> scheduled.toSpec("app", true)).toString();
    assertTrue(message.contains("dev.swarm.schedule"), message);
  }

  @Test
  void refreshPolicyTakesItsIntervalFromPullRefreshAfter() throws IOException {
    ComposeFile file =
        read("services: {web: {image: web, pull_policy: refresh, pull_refresh_after: 12h}}");

    assertEquals("every_12h", PullSchedule.policyOf(file.contents().services().child("web")));
  }
}
