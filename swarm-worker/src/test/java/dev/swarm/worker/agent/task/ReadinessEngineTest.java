package dev.swarm.worker.agent.task;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.TaskPhrase;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.sim.VirtualTime;
import dev.swarm.worker.engine.Exit;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.support.ForwardingEngine;
import dev.swarm.worker.scripted.ScriptedEngine;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Test;

/**
 * The task has the routed port 8000, and publishes 81 and 82. The old task had them at 91 and 92.
 */
class ReadinessEngineTest {
  private static final Ipv4 OLD = Ipv4.of("10.0.0.2");

  private final VirtualTime loop = new VirtualTime();
  private final FakeRuntime runtime = new FakeRuntime();
  private String explanation = "";
  private final ReadinessEngine engine =
      new ReadinessEngine(runtime, runtime, loop, (_, why) -> explanation = why);

  private final class FakeRuntime extends ForwardingEngine {
    private final Set<Integer> open = new HashSet<>();
    private final Set<Integer> openInOld = new HashSet<>();
    private final CompletableFuture<Exit> exit = new CompletableFuture<>();
    private Map<String, String> health = Map.of();
    private boolean probes = true;

    FakeRuntime() {
      super(new ScriptedEngine(loop));
    }

    @Override
    public CompletionStage<Unit> start(Task task) {
      return CompletableFuture.completedStage(Unit.NONE);
    }

    @Override
    public CompletionStage<Exit> await(Task task) {
      return exit;
    }

    @Override
    public CompletionStage<Map<String, String>> health(List<Task> tasks) {
      return CompletableFuture.completedStage(health);
    }

    @Override
    public CompletionStage<Optional<Set<Integer>>> acceptedPorts(
        Task from, List<Ipv4> addresses, Set<Integer> ports) {
      Set<Integer> accepted = Set.copyOf(addresses.contains(OLD) ? openInOld : open);
      return CompletableFuture.completedStage(Optional.of(accepted).filter(_ -> probes));
    }
  }

  private static Task task() {
    Task.Builder task = Task.newBuilder().setId("new");
    task.addNetworksBuilder().addAddresses("10.0.0.3/24");
    task.getReadinessGateBuilder()
        .addRoutedPorts(8000)
        .putAllPublishedPorts(Map.of(81, 91, 82, 92))
        .addOldAddresses(OLD + "/24")
        .getMonitorBuilder()
        .setSeconds(5);
    return task.build();
  }

  private CompletableFuture<Unit> start() {
    return engine.start(task()).toCompletableFuture();
  }

  private void assertReadyAfterTheMonitorPeriod(CompletableFuture<Unit> ready) {
    loop.passMillis(4900);
    assertFalse(ready.isDone());
    loop.passMillis(700);
    assertEquals(Future.State.SUCCESS, ready.state());
  }

  @Test
  void taskWithoutAGateIsNotDelayed() {
    Task first = task().toBuilder().clearReadinessGate().build();

    assertTrue(engine.start(first).toCompletableFuture().isDone());
  }

  @Test
  void passedHealthCheckSuffices() {
    runtime.health = Map.of("new", "healthy");
    CompletableFuture<Unit> ready = start();

    loop.passMillis(1);

    assertEquals(Future.State.SUCCESS, ready.state());
  }

  @Test
  void monitorPeriodBeginsOnceTheRoutedPortAndTheOldTasksPortsAreOpen() {
    runtime.openInOld.add(92);
    CompletableFuture<Unit> ready = start();
    loop.pass(Duration.ofMinutes(10));
    assertEquals(TaskPhrase.AWAITS_PORT.text(8000), explanation);

    runtime.open.add(8000);
    loop.pass(Duration.ofMinutes(1));
    assertEquals(TaskPhrase.AWAITS_PORT.text(82), explanation);

    runtime.open.add(82);
    assertReadyAfterTheMonitorPeriod(ready);
    assertEquals("", explanation);
  }

  @Test
  void portThatClosesAgainRestartsTheMonitorPeriod() {
    runtime.open.add(8000);
    CompletableFuture<Unit> ready = start();
    loop.passMillis(1000);
    runtime.open.clear();
    loop.passMillis(9100);

    runtime.open.add(8000);

    assertReadyAfterTheMonitorPeriod(ready);
  }

  @Test
  void monitorPeriodDecidesIfTheNodeCannotProbe() {
    runtime.probes = false;

    assertReadyAfterTheMonitorPeriod(start());
  }

  @Test
  void exitFailsTheStartEvenWithCodeZero() {
    runtime.open.add(8000);
    CompletableFuture<Unit> ready = start();
    loop.passMillis(4000);

    runtime.exit.complete(new Exit(Unit.NONE, ""));
    loop.passMillis(1);

    assertEquals(TaskPhrase.EXITED_UNREADY.text(), ready.exceptionNow().getMessage());
  }

  @Test
  void stopEndsTheProbes() {
    CompletableFuture<Unit> ready = start();
    loop.passMillis(1000);

    var _ = engine.stop(task());
    loop.pass(Duration.ofMinutes(1));

    assertEquals(Future.State.FAILED, ready.state());
    assertEquals("", explanation);
  }
}
