package dev.swarm.cli.e2e.fleet.agents;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.base.io.AgentLink;
import dev.swarm.core.base.io.StreamReceiver;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.worker.agent.session.GrpcAgentLink;
import dev.swarm.worker.agent.session.Managers;
import docker.swarmkit.v1.AssignmentsMessage;
import docker.swarmkit.v1.AssignmentsRequest;
import docker.swarmkit.v1.HeartbeatRequest;
import docker.swarmkit.v1.ListenSubscriptionsRequest;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.SessionRequest;
import docker.swarmkit.v1.TaskStatus;
import docker.swarmkit.v1.UpdateTaskStatusRequest;
import io.grpc.ManagedChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Behaves like the agent in Docker Engine. Each session has one connection, three streams and
 * heartbeats. The agent reports one task status per call with one call in flight, and a newer
 * status replaces a task's unsent one. Any error ends the session. Confined to the host's event
 * loop.
 */
final class SwarmKitAgent {
  private static final Duration REGISTRATION_TIMEOUT = Duration.ofSeconds(5);
  private static final long BACKOFF_STEP_MILLIS = 100;
  private static final long BACKOFF_MAX_MILLIS = 8_000;

  private final SimulatedHost host;
  private final IdentityHolder identity;
  private final FleetCounters counters;
  private final Managers managers;
  private final SimulatedTasks tasks;
  private final Map<String, TaskStatus> unsent = new LinkedHashMap<>();
  private @Nullable Session registered;
  private String sessionId = "";
  private long backoffMillis;

  SwarmKitAgent(
      SimulatedHost host,
      IdentityHolder identity,
      String manager,
      FleetCounters counters,
      Duration stateDelay) {
    this.host = host;
    this.identity = identity;
    this.counters = counters;
    managers = new Managers(List.of(manager));
    tasks = new SimulatedTasks(host, counters, stateDelay, Duration.ZERO, this::report);
  }

  /** Connects immediately and registers after the backoff, in the same order as SwarmKit. */
  void start() {
    String manager = managers.choose(ThreadLocalRandom.current(), Set.of()).orElseThrow();
    ManagedChannel channel = host.open(manager, identity);
    var _ = channel.getState(true);
    Session session = new Session(manager, new GrpcAgentLink(() -> channel, () -> channel));
    long delay = backoffMillis == 0 ? 0 : ThreadLocalRandom.current().nextLong(backoffMillis);
    session.timer = host.schedule(Duration.ofMillis(delay), session::register);
  }

  private void report(String taskId, TaskStatus status) {
    if (unsent.put(taskId, status) == null) {
      counters.statusesPending.incrementAndGet();
    }
    Session session = registered;
    if (session != null && !session.sending) {
      session.sending = true;
      host.execute(session::sendNextStatus);
    }
  }

  private final class Session {
    private final String manager;
    private final AgentLink link;
    private Cancellable timer = () -> {};
    private String assignmentsVersion = "";
    private boolean sending;
    private boolean ended;

    Session(String manager, AgentLink link) {
      this.manager = manager;
      this.link = link;
    }

    void register() {
      timer = host.schedule(REGISTRATION_TIMEOUT, () -> fail("the registration timed out"));
      SessionRequest request =
          SessionRequest.newBuilder()
              .setDescription(host.describe(identity.current()))
              .setSessionId(sessionId)
              .build();
      var _ = link.session(request, receiver(this::sessionMessage));
    }

    private void sessionMessage(SessionMessage message) {
      // Peers with weight 0 are gossip seeds, which simulated agents do not run.
      managers.replace(
          message.getManagersList().stream().filter(peer -> peer.getWeight() > 0).toList());
      if (registered == this) {
        return;
      }
      registered = this;
      sessionId = message.getSessionId();
      backoffMillis = 0;
      timer.cancel();
      heartbeat();
      var _ =
          link.assignments(
              AssignmentsRequest.newBuilder().setSessionId(sessionId).build(),
              receiver(this::assignments));
      var _ =
          link.listenSubscriptions(
              ListenSubscriptionsRequest.getDefaultInstance(), receiver(_ -> {}));
      tasks.reportAll();
      if (!sending) {
        sendNextStatus();
      }
    }

    private void heartbeat() {
      Instant sentAt = Instant.now();
      onReply(
          link.heartbeat(HeartbeatRequest.newBuilder().setSessionId(sessionId).build()),
          reply -> {
            host.progress().heartbeatAcknowledged(sentAt);
            Duration period =
                Duration.ofSeconds(reply.getPeriod().getSeconds(), reply.getPeriod().getNanos());
            timer = host.schedule(period, this::heartbeat);
          });
    }

    private void assignments(AssignmentsMessage message) {
      if (!message.getAppliesTo().equals(assignmentsVersion)) {
        fail("the assignments stream skipped a message");
        return;
      }
      assignmentsVersion = message.getResultsIn();
      tasks.apply(message);
      host.progress().assignmentsReceived();
    }

    private void sendNextStatus() {
      sending = !ended && !unsent.isEmpty();
      if (!sending) {
        return;
      }
      String taskId = unsent.keySet().iterator().next();
      TaskStatus status = Objects.requireNonNull(unsent.get(taskId));
      UpdateTaskStatusRequest request =
          UpdateTaskStatusRequest.newBuilder()
              .setSessionId(sessionId)
              .addUpdates(
                  UpdateTaskStatusRequest.TaskStatusUpdate.newBuilder()
                      .setTaskId(taskId)
                      .setStatus(status))
              .build();
      onReply(
          link.updateTaskStatus(request),
          _ -> {
            if (unsent.remove(taskId, status)) {
              counters.statusesPending.decrementAndGet();
            }
            sendNextStatus();
          });
    }

    private <T> void onReply(CompletionStage<T> call, Consumer<T> action) {
      var _ =
          call.whenComplete((reply, error) ->
              whileOpen(error == null ? () -> action.accept(reply) : () -> fail(error.toString())));
    }

    private <T> StreamReceiver<T> receiver(Consumer<T> action) {
      return new StreamReceiver<>() {
        @Override
        public void next(T message) {
          whileOpen(() -> action.accept(message));
        }

        @Override
        public void closed(String cause) {
          whileOpen(() -> fail(cause));
        }
      };
    }

    private void whileOpen(Runnable action) {
      host.execute(() -> {
        if (!ended) {
          action.run();
        }
      });
    }

    private void fail(String cause) {
      ended = true;
      timer.cancel();
      link.close();
      if (registered == this) {
        registered = null;
        host.progress().sessionEnded();
        counters.sessionsLost.incrementAndGet();
      }
      LoadGenerator.log(host, "has no session: " + cause);
      managers.observe(manager, false);
      backoffMillis = Math.min(BACKOFF_STEP_MILLIS + 2 * backoffMillis, BACKOFF_MAX_MILLIS);
      start();
    }
  }
}
