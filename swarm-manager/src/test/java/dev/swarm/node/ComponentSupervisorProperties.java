package dev.swarm.node;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.constraints.Size;

class ComponentSupervisorProperties {
  enum Event {
    WANTED,
    UNWANTED,
    /** The instance ends normally, and the owner confirms the desired state later. */
    TOLD_TO_GO,
    FAILS,
    NEXT_START_FAILS,
    NEXT_START_THROWS,
    /** The following events occur during the next start, stop or clear. */
    DURING_NEXT_STEP,
    STEP,
    TIME
  }

  @Property
  void componentReachesItsDesiredStateAfterAnyFailures(@ForAll @Size(max = 40) List<Event> events) {
    Simulation simulation = new Simulation(events);
    while (!simulation.events.isEmpty()) {
      simulation.happen(simulation.events.remove());
    }
    simulation.settle();
    assertEquals(simulation.wanted, simulation.supervised.get().isPresent());
    assertEquals(simulation.wanted ? 1 : 0, simulation.alive.size());
    assertEquals("", simulation.supervised.problem());
    assertTrue(simulation.wanted || !simulation.remains, "what it left is cleared");
    simulation.supervised.close();
    assertEquals(List.of(), simulation.alive);
    simulation.settle();
    assertEquals(List.of(), simulation.alive);
  }

  private static final class Instance {
    final CompletableFuture<Void> ended = new CompletableFuture<>();
  }

  private static final class Simulation
      implements ComponentSupervisor.Component<Instance>, EventLoop {
    private static final int STEPS_MAX = 1000;

    final Deque<Event> events;
    final Deque<Runnable> tasks = new ArrayDeque<>();
    final Deque<Runnable> timers = new ArrayDeque<>();
    final List<Instance> alive = new ArrayList<>();
    final ComponentSupervisor<Instance> supervised =
        new ComponentSupervisor<>(this, this, tasks::add);
    boolean wanted;
    boolean remains;
    private boolean nextFails;
    private boolean nextThrows;
    private boolean within;

    Simulation(List<Event> events) {
      this.events = new ArrayDeque<>(events);
    }

    void happen(Event event) {
      switch (event) {
        case WANTED -> setWanted(true);
        case UNWANTED -> setWanted(false);
        case TOLD_TO_GO -> supervised.get().ifPresent(instance -> instance.ended.complete(null));
        case FAILS ->
            supervised
                .get()
                .ifPresent(
                    instance -> instance.ended.completeExceptionally(new IOException("fault")));
        case NEXT_START_FAILS -> nextFails = true;
        case NEXT_START_THROWS -> nextThrows = true;
        case DURING_NEXT_STEP -> within = true;
        case STEP -> step(tasks);
        case TIME -> step(timers);
      }
    }

    private void setWanted(boolean wish) {
      wanted = wish;
      supervised.reconcile();
    }

    private void duringAStep() {
      if (within) {
        within = false;
        for (int i = 0; i < 3 && !events.isEmpty(); i++) {
          Event next = events.remove();
          if (next != Event.STEP) {
            happen(next);
          }
        }
      }
    }

    private static void step(Deque<Runnable> from) {
      if (!from.isEmpty()) {
        from.remove().run();
      }
    }

    void settle() {
      within = false;
      for (int steps = 0; !tasks.isEmpty() || !timers.isEmpty(); steps++) {
        assertTrue(steps < STEPS_MAX, "it comes to rest");
        step(tasks);
        step(timers);
      }
    }

    @Override
    public boolean isWanted() {
      return wanted;
    }

    @Override
    public Instance start(boolean again) throws IOException {
      assertEquals(List.of(), alive, "the one before is over");
      remains = true;
      duringAStep();
      if (Thread.currentThread().isInterrupted() || nextFails) {
        nextFails = false;
        throw new IOException("it does not start");
      }
      if (nextThrows) {
        nextThrows = false;
        throw new IllegalStateException("a mistake of the one that starts");
      }
      Instance instance = new Instance();
      alive.add(instance);
      return instance;
    }

    @Override
    public CompletionStage<Void> ended(Instance running) {
      return running.ended;
    }

    @Override
    public void stop(Instance running) {
      duringAStep();
      assertTrue(alive.remove(running), "it is stopped once");
      running.ended.complete(null);
    }

    @Override
    public void clear() {
      assertEquals(List.of(), alive, "nothing runs on what is cleared");
      assertFalse(supervised.get().isPresent());
      duringAStep();
      remains = false;
    }

    @Override
    public void dismissed() {
      timers.add(supervised::reconcile);
    }

    @Override
    public void changed() {}

    @Override
    public void failed(String why, Duration pause) {}

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public Cancellable schedule(Duration delay, Runnable task) {
      timers.add(task);
      return () -> timers.remove(task);
    }
  }
}
