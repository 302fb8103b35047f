package dev.swarm.manager.raft.members;

import dev.swarm.core.api.EventLoop;
import dev.swarm.manager.rpc.tls.ForwardedCaller;
import dev.swarm.v1.ExecGrpc;
import dev.swarm.v1.PushedImagesGrpc;
import dev.swarm.v1.VolumesGrpc;
import docker.swarmkit.v1.DispatcherGrpc;
import io.grpc.Channel;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A gRPC interceptor that runs calls on the leader and forwards them from followers. Without a
 * leader, it holds calls for about the length of an election.
 */
public final class LeaderGate implements ServerInterceptor {
  /** Docker Engine's exact error text, which clients match on. */
  public static final String NO_LEADER =
      "The swarm does not have a leader. It's possible that too few managers are online. Make sure"
          + " more than half of the managers are online.";

  /** How the error of a forwarded call begins if the leader did not end that call. */
  public static final String LEADER_LOST =
      "this manager lost its connection to the leader, so the outcome of the request is unknown;"
          + " check its effect before you retry";

  private static final Duration HOLD_TIMEOUT = Duration.ofSeconds(3);
  private static final int HELD_MAX = 1000;

  /** Every agent registers during an election, so registrations have their own, higher limit. */
  private static final int REGISTRATIONS_HELD_MAX = 20_000;

  private static final String REGISTRATION = DispatcherGrpc.getSessionMethod().getFullMethodName();

  /** Spelled out, because a method's descriptor would load the classes of its messages. */
  private static final Set<String> BULK_METHODS =
      Set.of(
          ExecGrpc.SERVICE_NAME + "/Run",
          ExecGrpc.SERVICE_NAME + "/Attach",
          PushedImagesGrpc.SERVICE_NAME + "/WriteLayer",
          PushedImagesGrpc.SERVICE_NAME + "/GetBlob",
          PushedImagesGrpc.SERVICE_NAME + "/ExportBlob",
          VolumesGrpc.SERVICE_NAME + "/ExportVolume",
          VolumesGrpc.SERVICE_NAME + "/ImportVolume",
          VolumesGrpc.SERVICE_NAME + "/SyncVolume",
          VolumesGrpc.SERVICE_NAME + "/AttachVolume");

  private final BooleanSupplier leads;
  private final Supplier<Optional<Channel>> bulk;
  private final Supplier<Optional<Channel>> leader;
  private final Supplier<List<String>> missingManagers;
  private final EventLoop events;
  private final Set<PendingCall<?, ?>> heldCalls = ConcurrentHashMap.newKeySet();
  private final Set<PendingCall<?, ?>> heldRegistrations = ConcurrentHashMap.newKeySet();

  /**
   * @param leader supplies a channel to the leader for each call, if another manager leads
   * @param events runs the timeouts of calls that wait for a leader
   */
  public LeaderGate(BooleanSupplier leads, Supplier<Optional<Channel>> leader, EventLoop events) {
    this(leads, leader, leader, List::of, events);
  }

  /**
   * Creates a gate that forwards exec and volume data on the channel that {@code bulk} supplies.
   *
   * @param missingManagers names the managers that are down, if a call has waited in vain
   */
  public LeaderGate(
      BooleanSupplier leads,
      Supplier<Optional<Channel>> leader,
      Supplier<Optional<Channel>> bulk,
      Supplier<List<String>> missingManagers,
      EventLoop events) {
    this.missingManagers = missingManagers;
    this.bulk = bulk;
    this.leads = leads;
    this.leader = leader;
    this.events = events;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    Optional<ServerCall.Listener<Q>> begun = begin(call, headers, next);
    if (begun.isPresent()) {
      return begun.get();
    }
    boolean registers = REGISTRATION.equals(call.getMethodDescriptor().getFullMethodName());
    Set<PendingCall<?, ?>> held = registers ? heldRegistrations : heldCalls;
    // Forward only once: two managers that each take the other for the leader would loop.
    // Followers know a new leader before it is ready, so their agents' registrations wait for that.
    if ((ForwardedCaller.isForwarded(headers) && (!registers || leader.get().isPresent()))
        || held.size() >= (registers ? REGISTRATIONS_HELD_MAX : HELD_MAX)) {
      return refuse(call, NO_LEADER);
    }
    PendingCall<Q, R> waiting =
        new PendingCall<>(call, () -> begin(call, headers, next), held::remove);
    held.add(waiting);
    waiting.endsWith(events.schedule(HOLD_TIMEOUT, () -> waiting.refuse(whyNoLeader(call))));
    // A leader may have appeared just before the call was held.
    events.execute(waiting::tryToBegin);
    return waiting.listener();
  }

  /** A call from the network is not authorized yet, so only this node's calls learn any names. */
  private String whyNoLeader(ServerCall<?, ?> call) {
    boolean isLocal =
        call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR) instanceof InProcessSocketAddress;
    List<String> missing = isLocal ? missingManagers.get() : List.of();
    return missing.isEmpty()
        ? NO_LEADER
        : NO_LEADER + " This manager has no contact with " + String.join(", ", missing) + ".";
  }

  private <Q, R> Optional<ServerCall.Listener<Q>> begin(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    if (leads.getAsBoolean()) {
      return Optional.of(next.startCall(call, headers));
    }
    boolean isBulk = BULK_METHODS.contains(call.getMethodDescriptor().getFullMethodName());
    return ForwardedCaller.isForwarded(headers)
        ? Optional.empty()
        : (isBulk ? bulk : leader)
            .get()
            .map(channel -> GrpcCallProxy.start(call, headers, channel, isBulk));
  }

  /** Retries the calls that wait for a leader. Call when the leader may have changed. */
  public void retryPending() {
    heldCalls.forEach(PendingCall::tryToBegin);
    heldRegistrations.forEach(PendingCall::tryToBegin);
  }

  /** Rejects all calls that wait for a leader. */
  public void close() {
    heldCalls.forEach(call -> call.refuse(NO_LEADER));
    heldRegistrations.forEach(call -> call.refuse(NO_LEADER));
  }

  public static boolean isLeaderLost(Status status) {
    String description = status.getDescription();
    return status.getCode() == Status.Code.UNAVAILABLE
        && description != null
        && description.startsWith(LEADER_LOST);
  }

  static <Q, R> ServerCall.Listener<Q> refuse(ServerCall<Q, R> call, String why) {
    call.close(Status.UNAVAILABLE.withDescription(why), new Metadata());
    return new ServerCall.Listener<>() {};
  }
}
