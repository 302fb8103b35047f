package dev.swarm.cli.e2e.stories;

import static dev.swarm.cli.e2e.lab.SwarmDriver.LIMIT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.async.ResultCallback;
import com.github.dockerjava.api.exception.BadRequestException;
import com.github.dockerjava.api.exception.DockerException;
import com.github.dockerjava.api.exception.NotFoundException;
import com.github.dockerjava.api.model.ContainerSpec;
import com.github.dockerjava.api.model.Event;
import com.github.dockerjava.api.model.EventType;
import com.github.dockerjava.api.model.Service;
import com.github.dockerjava.api.model.ServiceModeConfig;
import com.github.dockerjava.api.model.ServiceReplicatedModeOptions;
import com.github.dockerjava.api.model.ServiceSpec;
import com.github.dockerjava.api.model.Task;
import com.github.dockerjava.api.model.TaskSpec;
import com.github.dockerjava.api.model.TaskState;
import com.github.dockerjava.core.DefaultDockerClientConfig;
import com.github.dockerjava.core.DockerClientImpl;
import com.github.dockerjava.zerodep.ZerodepDockerHttpClient;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.FullSuiteOnly;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.NeedsHosts;
import dev.swarm.cli.e2e.lab.NpmScriptInstaller;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

@NeedsHosts
@FullSuiteOnly
final class ClientLibrariesIT {
  private static final long SECOND = 1_000_000_000L;

  private static TestEnvironment testEnvironment;
  private static Host host;

  @BeforeAll
  static void swarm() {
    testEnvironment = TestEnvironment.open("client-libraries");
    host = testEnvironment.host("manager0");
    SwarmDriver.init(host);
  }

  @AfterAll
  static void end() {
    if (testEnvironment != null) {
      testEnvironment.close();
    }
  }

  @Test
  void dockerJavaCreatesUpdatesAndRemovesService() throws Exception {
    testEnvironment.journal().step("docker-java");
    List<Event> events = new CopyOnWriteArrayList<>();
    try (DockerClient docker = dockerJavaClient();
        var stream = docker.eventsCmd().withEventTypeFilter("service", "task").exec(into(events))) {
      assertTrue(stream.awaitStarted(LIMIT.toSeconds(), TimeUnit.SECONDS));
      String id = docker.createServiceCmd(spec(1, "one")).exec().getId();
      awaitEvent(events, EventType.SERVICE, "create", id);
      awaitRunning(docker, 1, "one");
      // The event stream can lag behind the task list.
      Poller.await(
          "an event says that the task runs",
          LIMIT,
          () ->
              events.stream()
                  .map(Event::getActor)
                  .anyMatch(actor ->
                      actor != null
                          && actor.getAttributes() != null
                          && id.equals(actor.getAttributes().get("service.id"))
                          && "running".equals(actor.getAttributes().get("state"))));

      Service before = docker.inspectServiceCmd("from-java").exec();
      long version = Objects.requireNonNull(Objects.requireNonNull(before.getVersion()).getIndex());
      docker.updateServiceCmd(id, spec(3, "two")).withVersion(version).exec();
      awaitEvent(events, EventType.SERVICE, "update", id);
      awaitRunning(docker, 3, "two");
      DockerException stale =
          assertThrows(
              DockerException.class,
              () -> docker.updateServiceCmd(id, spec(2, "three")).withVersion(version).exec());
      assertTrue(String.valueOf(stale.getMessage()).contains("update out of sequence"));
      List<Service> listed = docker.listServicesCmd().withNameFilter(List.of("from-java")).exec();
      assertEquals(List.of(id), listed.stream().map(Service::getId).toList());

      docker.removeServiceCmd("from-java").exec();
      awaitEvent(events, EventType.SERVICE, "remove", id);
      assertThrows(NotFoundException.class, () -> docker.inspectServiceCmd(id).exec());
      assertThrows(
          BadRequestException.class,
          () -> docker.createServiceCmd(spec(1, "x").withName("no name")).exec());
    }
  }

  private static DockerClient dockerJavaClient() {
    var config =
        DefaultDockerClientConfig.createDefaultConfigBuilder()
            .withDockerHost(host.daemon().url())
            .build();
    return DockerClientImpl.getInstance(
        config, new ZerodepDockerHttpClient.Builder().dockerHost(config.getDockerHost()).build());
  }

  private static ResultCallback.Adapter<Event> into(List<Event> events) {
    return new ResultCallback.Adapter<>() {
      @Override
      public void onNext(Event event) {
        events.add(event);
      }
    };
  }

  private static ServiceSpec spec(long replicas, String word) {
    ContainerSpec container =
        new ContainerSpec()
            .withImage("busybox:latest")
            .withCommand(List.of("sleep", "100000"))
            .withEnv(List.of("WORD=" + word))
            .withStopGracePeriod(SECOND);
    return new ServiceSpec()
        .withName("from-java")
        .withTaskTemplate(new TaskSpec().withContainerSpec(container))
        .withMode(
            new ServiceModeConfig()
                .withReplicated(
                    new ServiceReplicatedModeOptions().withReplicas(Math.toIntExact(replicas))));
  }

  private static void awaitEvent(List<Event> events, EventType type, String action, String id) {
    Poller.await(
        "an event: " + type + " " + action,
        LIMIT,
        () ->
            events.stream()
                .anyMatch(event ->
                    event.getType() == type
                        && action.equals(event.getAction())
                        && id.equals(Objects.requireNonNull(event.getActor()).getId())));
  }

  private static void awaitRunning(DockerClient docker, int count, String word) {
    Poller.await(
        count + " tasks run with " + word,
        LIMIT,
        () -> {
          List<Task> tasks =
              docker
                  .listTasksCmd()
                  .withServiceFilter("from-java")
                  .withStateFilter(TaskState.RUNNING)
                  .exec();
          long running =
              tasks.stream()
                  .filter(task -> task.getStatus().getState() == TaskState.RUNNING)
                  .map(task -> Objects.requireNonNull(task.getSpec()).getContainerSpec())
                  .filter(container -> List.of("WORD=" + word).equals(container.getEnv()))
                  .count();
          return running == count && tasks.size() == count;
        });
  }

  @Test
  void dockerodeCreatesUpdatesAndRemovesService() {
    testEnvironment.journal().step("dockerode");
    Path program = NpmScriptInstaller.install(testEnvironment, getClass(), "dockerode");
    CommandResult scenario =
        ExternalCommands.run(
            List.of("node", program.toString(), host.daemon().url().substring("unix://".length())));
    testEnvironment.journal().ran(scenario);
    assertEquals(
        List.of(
            "event: created",
            "event: one task runs",
            "event: updated",
            "event: three tasks run",
            "refused: update out of sequence",
            "event: removed",
            "done"),
        scenario.ok().lines().toList());
  }
}
