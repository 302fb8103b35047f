package dev.swarm.worker.driver.docker;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.swarm.core.api.Privilege;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.agent.task.AssignmentSet;
import dev.swarm.worker.api.ImagePulls;
import dev.swarm.worker.driver.docker.FakeDocker.Reply;
import dev.swarm.worker.driver.secret.SecretFiles;
import dev.swarm.worker.os.MemoryDisk;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContainerOptionsTest {
  private static final AssignmentSet NO_FILES =
      new AssignmentSet("1", new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

  private static Task task(String option, String value) {
    Task.Builder task = Task.newBuilder().setId("t1").setSlot(1);
    task.getServiceAnnotationsBuilder().putLabels("dev.swarm." + option, value);
    task.getSpecBuilder().getContainerBuilder().setImage("busybox");
    return task.build();
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          shm-size     | 256m  | {'ShmSize':268435456}
          privileged   | true  | {'Privileged':true}
          privileged   | false | {}
          devices      | /dev/a:r,/dev/b:/dev/c | {'Devices':[{'PathOnHost':'/dev/a','PathInContainer':'/dev/a','CgroupPermissions':'r'},{'PathOnHost':'/dev/b','PathInContainer':'/dev/c','CgroupPermissions':'rwm'}]}
          devices      | vendor.com/fpga=0 | {'DeviceRequests':[{'Driver':'cdi','DeviceIDs':['vendor.com/fpga=0']}]}
          gpus         | all   | {'DeviceRequests':[{'Count':-1,'Capabilities':[['gpu']],'Options':{}}]}
          gpus         | driver=nvidia,"device=0,2",capabilities=compute,options=a=b | {'DeviceRequests':[{'Driver':'nvidia','Count':0,'DeviceIDs':['0','2'],'Capabilities':[['compute','gpu']],'Options':{'a':'b'}}]}
          security-opt | no-new-privileges;label:level:s0:c1,c2;seccomp={} | {'SecurityOpt':['no-new-privileges=true','label=level:s0:c1,c2','seccomp={}']}
          security-opt | systempaths=unconfined | {'MaskedPaths':[],'ReadonlyPaths':[]}
          """)
  void labelBecomesHostConfig(String option, String value, String expected) throws IOException {
    assertEquals(
        new ObjectMapper().readTree(expected.replace('\'', '"')).toString(),
        ContainerCreateRequest.of(task(option, value), List.of(), List.of())
            .path("HostConfig")
            .toString());
  }

  @Test
  void workerAdvertisesAndGrantsOnlyTheAllowedPrivileges(@TempDir Path directory)
      throws IOException {
    try (FakeDocker docker = new FakeDocker(directory);
        DockerEngine engine =
            new DockerEngine(
                docker.address(),
                () -> "n1",
                new SecretFiles(directory.resolve("s")),
                new VirtualTime(),
                true,
                Optional.empty(),
                ImagePulls.UNWATCHED,
                Optional.empty(),
                Set.of(Privilege.DEVICES),
                new MemoryDisk())) {
      docker.answer = request -> Optional.of(Reply.ok("{\"Id\":\"c1\"}"));
      assertEquals(
          List.of("devices"),
          engine.describe().toCompletableFuture().join().engine().getPluginsList().stream()
              .filter(plugin -> plugin.getType().equals(Privilege.PLUGIN_TYPE))
              .map(plugin -> plugin.getName())
              .toList());

      Task privileged = task("privileged", "true");
      String error =
          assertThrows(
                  CompletionException.class,
                  () -> engine.prepare(privileged, NO_FILES).toCompletableFuture().join())
              .toString();
      assertTrue(error.endsWith("start its daemon with --allow-privilege privileged"), error);
      assertTrue(docker.requests.stream().noneMatch(r -> r.is("POST", "/containers/create")));

      engine.prepare(task("devices", "/dev/fuse"), NO_FILES).toCompletableFuture().join();
      assertTrue(docker.requests.stream().anyMatch(r -> r.is("POST", "/containers/create")));

      assertThrows(
          CompletionException.class, () -> engine.start(privileged).toCompletableFuture().join());
      assertTrue(docker.requests.stream().noneMatch(r -> r.target().endsWith("/start")));
    }
  }
}
