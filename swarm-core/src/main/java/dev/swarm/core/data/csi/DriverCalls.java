package dev.swarm.core.data.csi;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.wire.AgentMethod;
import dev.swarm.core.model.wire.Excerpt;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Drill;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.ClusterVolumeState.Attachment;
import dev.swarm.v1.ClusterVolumeState.Attachment.Phase;
import dev.swarm.v1.DriverCall;
import dev.swarm.v1.DriverCall.Kind;
import dev.swarm.v1.DriverResult;
import dev.swarm.v1.DriverResult.Failure;
import docker.swarmkit.v1.NodeCSIInfo;
import docker.swarmkit.v1.VolumeSecret;
import docker.swarmkit.v1.VolumeSpec;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Derives the calls to a volume's driver from the stored state, and records their results. The
 * calls are idempotent, so a new leader repeats the unfinished ones.
 */
public final class DriverCalls {
  public static final AgentMethod<DriverCall, DriverResult> METHOD =
      new AgentMethod<>("ClusterVolumeCall", DriverCall.parser(), DriverResult.parser());

  /** How long a node waits for its plugin. */
  public static final Duration TIME_LIMIT = Duration.ofMinutes(2);

  private static final int RESULT_BYTES_MAX = 16 << 10;
  private static final int ERROR_BYTES_MAX = 400;

  private DriverCalls() {}

  /** Whether the volume needs no call until its record changes. */
  public static boolean isSettled(ClusterVolume volume) {
    return volume.state().hasInfo()
        && !volume.state().getPendingDelete()
        && volume.state().getAttachmentsList().stream()
            .allMatch(attachment -> attachment.getPhase() == Phase.ATTACHED);
  }

  /** Returns the calls that are due, without secrets. They must be made one at a time. */
  public static List<DriverCall> due(Snapshot state, ClusterVolume volume) {
    ClusterVolumeState stored = volume.state();
    if (state.holdsStill() || (stored.getPendingDelete() && stored.getRefused())) {
      return List.of();
    }
    if (!stored.hasInfo()) {
      // Even a removal needs the answer, because an earlier call may have created the volume.
      return List.of(call(Kind.CREATE, volume).build());
    }
    if (stored.getPendingDelete()
        && stored.getAttachmentsList().stream().allMatch(Attachment::getDetached)) {
      return stored.getInUseElsewhere() ? List.of() : List.of(call(Kind.DELETE, volume).build());
    }
    return stored.getAttachmentsList().stream()
        .flatMap(attachment ->
            due(state, volume, attachment).stream()
                .map(kind ->
                    call(kind, volume)
                        .setNodeId(attachment.getNodeId())
                        .setDriverNodeId(attachment.getDriverNodeId())
                        .build()))
        .toList();
  }

  private static Optional<Kind> due(Snapshot state, ClusterVolume volume, Attachment attachment) {
    String node = attachment.getNodeId();
    boolean lost = ClusterVolumes.isLost(state, node);
    if (attachment.getPhase() == Phase.ATTACHING) {
      boolean free =
          !volume.isSingleNode()
              || volume.state().getAttachmentsList().stream()
                  .allMatch(other -> other.getNodeId().equals(node) || other.getDetached());
      return free && !lost ? Optional.of(Kind.ATTACH) : Optional.empty();
    }
    if (attachment.getPhase() != Phase.LEAVING) {
      return Optional.empty();
    }
    List<Task> holders =
        volume.state().getUsesList().stream()
            .filter(use -> use.getGranted() && use.getNodeId().equals(node))
            .flatMap(use -> ClusterVolumes.liveTask(state, use).stream())
            .toList();
    if (attachment.getReleased()
        || (lost && attachment.getForced() && holders.stream().noneMatch(Task::isRunnable))) {
      return attachment.getDetached() ? Optional.empty() : Optional.of(Kind.DETACH);
    }
    boolean connected = state.nodes().find(new NodeId(node)).filter(Node::isReady).isPresent();
    return connected && holders.isEmpty() ? Optional.of(Kind.RELEASE) : Optional.empty();
  }

  private static DriverCall.Builder call(Kind kind, ClusterVolume volume) {
    return DriverCall.newBuilder()
        .setKind(kind)
        .setId(volume.state().getId())
        .setSpec(volume.spec())
        .setInfo(volume.state().getInfo())
        .setAttaches(volume.state().getAttaches());
  }

  /** A call with its secrets, and the node whose plugin must get it. */
  public record Addressed(NodeId node, DriverCall call) {}

  /**
   * Chooses the node for a call, and adds the secrets. A release goes to the node with the mount,
   * without secrets. Any other call goes to a manager that has the plugin: first to the leader if
   * it has one, and on each retry to the next manager.
   *
   * @throws RejectedException if no node may get the call
   */
  public static Addressed address(Snapshot state, DriverCall call, NodeId leader, int attempt)
      throws RejectedException {
    if (Drill.isOn(state)) {
      throw refusal(Drill.REASON);
    }
    if (call.getKind() == Kind.RELEASE) {
      VolumeSpec.Builder spec = call.getSpec().toBuilder();
      spec.getDriverBuilder().clearOptions();
      String mount = ClusterVolumes.mountName(call.getSpec(), call.getInfo());
      return new Addressed(
          new NodeId(call.getNodeId()), call.toBuilder().setId(mount).setSpec(spec).build());
    }
    List<NodeId> managers = ClusterVolumes.controllers(state, call.getSpec());
    if (managers.isEmpty()) {
      throw refusal(
          "no connected manager has plugin %s enabled"
              .formatted(call.getSpec().getDriver().getName()));
    }
    DriverCall.Builder complete = call.toBuilder();
    for (VolumeSecret secret : call.getSpec().getSecretsList()) {
      ClusterVolumes.secret(state, secret.getSecret())
          .ifPresent(found -> complete.putSecrets(secret.getKey(), found.data().toStringUtf8()));
    }
    if (call.getKind() == Kind.DELETE) {
      ClusterVolumes.named(state, call.getSpec().getAnnotations().getName())
          .flatMap(volume -> nodeForTrialAttach(state, volume))
          .ifPresent(complete::setDriverNodeId);
    }
    int first = Math.max(0, managers.indexOf(leader));
    return new Addressed(
        managers.get(Math.floorMod(first + attempt, managers.size())), complete.build());
  }

  /**
   * Returns the driver's ID of a node to which the volume is attached on trial before its deletion.
   * Some drivers delete a disk that another machine is using, and only a refused attach reveals
   * that use. Retries get the same node, so they detach what an interrupted trial has attached.
   */
  private static Optional<String> nodeForTrialAttach(Snapshot state, ClusterVolume volume) {
    if (!volume.state().getAttaches() || !volume.isSingleNode()) {
      return Optional.empty();
    }
    return state.nodes().stream()
        .filter(node -> node.isReady() && volume.attachment(node.id().value()).isEmpty())
        .flatMap(node -> ClusterVolumes.driverOn(node, volume.spec()).stream())
        .filter(driver -> ClusterVolumes.isInTopology(driver, volume))
        .map(NodeCSIInfo::getNodeId)
        .min(Comparator.naturalOrder());
  }

  private static RejectedException refusal(String why) {
    return new RejectedException(new Rejection(Rejection.Kind.FAILED_PRECONDITION, why));
  }

  public static DriverResult failure(Failure failure, String error) {
    return DriverResult.newBuilder().setFailure(failure).setError(error).build();
  }

  /** Records the result of a call. The reply says whether the call succeeded. */
  public static Decision<Boolean> record(DriverCall call, DriverResult answer) {
    DriverResult result = checked(call, answer);
    return (draft, context) ->
        Verdict.accept(
            ClusterVolumes.named(draft, call.getSpec().getAnnotations().getName())
                .filter(volume -> volume.state().getId().equals(call.getId()))
                .flatMap(volume -> change(draft, volume, call, result))
                .stream()
                .toList(),
            _ -> result.getFailure() == Failure.NO_FAILURE);
  }

  private static DriverResult checked(DriverCall call, DriverResult answer) {
    if (answer.getFailure() != Failure.NO_FAILURE) {
      return answer;
    }
    if (answer.getSerializedSize() > RESULT_BYTES_MAX) {
      return failure(Failure.UNKNOWN_OUTCOME, "the driver's answer is larger than 16 KiB");
    }
    return call.getKind() == Kind.CREATE && answer.getInfo().getVolumeId().isEmpty()
        ? failure(Failure.UNKNOWN_OUTCOME, "the driver's answer has no volume ID")
        : answer;
  }

  private static Optional<Change> change(
      Snapshot state, ClusterVolume volume, DriverCall call, DriverResult result) {
    boolean succeeded = result.getFailure() == Failure.NO_FAILURE;
    String error = succeeded ? "" : describe(state, call, result);
    ClusterVolumeState.Builder next = volume.state().toBuilder();
    if (state.has(ClusterFeature.DATA_SAFETY)) {
      recordUseElsewhere(next, call, result, error);
    }
    switch (call.getKind()) {
      case CREATE -> {
        if (!next.hasInfo()) {
          next.setError(error)
              .setRefused(!succeeded && result.getFailure() != Failure.UNKNOWN_OUTCOME);
          if (succeeded) {
            next.setInfo(result.getInfo()).setAttaches(result.getAttaches());
          }
        }
      }
      case DELETE -> {
        if (succeeded) {
          return Optional.of(ClusterVolumes.remove(volume));
        }
        next.setError(error);
      }
      case ATTACH, DETACH, RELEASE, UNRECOGNIZED -> {
        Attachment.Builder attachment =
            next.getAttachmentsBuilderList().stream()
                .filter(one -> one.getNodeId().equals(call.getNodeId()))
                .filter(one -> (one.getPhase() == Phase.LEAVING) != (call.getKind() == Kind.ATTACH))
                .findFirst()
                .orElse(null);
        if (attachment == null) {
          break;
        }
        attachment.setError(error);
        if (succeeded) {
          advance(attachment, call, result);
        } else if (result.getFailure() == Failure.CONFLICT
            && call.getKind() == Kind.ATTACH
            && volume.isSingleNode()
            && !attachment.getSwept()) {
          attachment.setSwept(true);
          sweep(state, volume, next);
        }
      }
    }
    return next.build().equals(volume.state())
        ? Optional.empty()
        : Optional.of(ClusterVolumes.put(next));
  }

  /**
   * Records whether the driver reports the disk as in use elsewhere, which ends the retries of a
   * deletion. A retry would otherwise delete the disk while its other user moves it between
   * machines.
   */
  private static void recordUseElsewhere(
      ClusterVolumeState.Builder volume, DriverCall call, DriverResult result, String error) {
    boolean isAttach = call.getKind() == Kind.ATTACH;
    if (isAttach && result.getFailure() == Failure.NO_FAILURE) {
      volume.clearInUseElsewhere();
    } else if (result.getFailure() == Failure.CONFLICT
        && (isAttach || call.getKind() == Kind.DELETE)) {
      volume.setInUseElsewhere(true);
      if (volume.getPendingDelete()) {
        volume.setError(error);
      }
    }
  }

  private static void advance(Attachment.Builder attachment, DriverCall call, DriverResult result) {
    switch (call.getKind()) {
      case ATTACH ->
          attachment
              .setPhase(Phase.ATTACHED)
              .setSwept(false)
              .clearPublishContext()
              .putAllPublishContext(result.getPublishContextMap());
      case DETACH -> attachment.setDetached(true);
      case RELEASE -> attachment.setReleased(true);
      case CREATE, DELETE, UNRECOGNIZED -> {}
    }
  }

  /**
   * A restored backup, or an earlier leader's late call, can leave an attachment that the record
   * lacks. Each other node of the swarm therefore releases the volume, and is detached.
   */
  private static void sweep(Snapshot state, ClusterVolume volume, ClusterVolumeState.Builder next) {
    for (Node node : state.nodes().stream().sorted(Comparator.comparing(Node::id)).toList()) {
      if (volume.attachment(node.id().value()).isEmpty()) {
        ClusterVolumes.driverOn(node, volume.spec())
            .ifPresent(driver ->
                next.addAttachmentsBuilder()
                    .setNodeId(node.id().value())
                    .setDriverNodeId(driver.getNodeId())
                    .setPhase(Phase.LEAVING));
      }
    }
  }

  private static String describe(Snapshot state, DriverCall call, DriverResult result) {
    String error = Excerpt.of(result.getError(), ERROR_BYTES_MAX).replaceAll("\\p{Cc}", " ");
    return "cannot %s: %s".formatted(action(state, call), error);
  }

  /** Returns the call's purpose, such as {@code attach it to node n1}. */
  public static String action(Snapshot state, DriverCall call) {
    String node = state.nodeName(new NodeId(call.getNodeId()));
    return switch (call.getKind()) {
      case CREATE -> "create it";
      case DELETE -> "delete it";
      case ATTACH -> "attach it to node " + node;
      case DETACH -> "detach it from node " + node;
      case RELEASE, UNRECOGNIZED -> "unmount it on node " + node;
    };
  }
}
