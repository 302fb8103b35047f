package dev.swarm.cli.sim;

import dev.swarm.core.data.csi.ClusterVolumeController.VolumeKey;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.Cause;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Command;
import dev.swarm.core.store.plan.Plan;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.ClusterVolumeState.Attachment;
import dev.swarm.v1.DriverCall;
import java.util.Optional;
import java.util.function.BiConsumer;

/** The deliberate bugs of cluster volumes. */
final class ClusterVolumeBugInjector {
  private ClusterVolumeBugInjector() {}

  static DriverCall changing(Simulation simulation, DriverCall call) {
    if (call.getKind() != DriverCall.Kind.DETACH) {
      return call;
    }
    if (simulation.hasBug(InjectedBug.DETACH_WITHOUT_NODE)) {
      return call.toBuilder().clearDriverNodeId().build();
    }
    return simulation.hasBug(InjectedBug.DETACH_SKIPPED)
        ? call.toBuilder().clearInfo().build()
        : call;
  }

  static void grantingAll(Snapshot state, ClusterVolumeState.Builder volume) {
    volume.getUsesBuilderList().stream()
        .filter(use -> ClusterVolumes.liveTask(state, use).isPresent())
        .forEach(use -> use.setGranted(true).clearWaiting());
  }

  static void forcingEarly(Snapshot state, ClusterVolumeState.Builder volume) {
    for (Attachment.Builder attachment : volume.getAttachmentsBuilderList()) {
      if (state.down().contains(new NodeId(attachment.getNodeId()))) {
        attachment.setPhase(Attachment.Phase.LEAVING).setReleased(true);
      }
    }
  }

  static void skippingLateRelease(Snapshot state, ClusterVolumeState.Builder volume) {
    volume.getAttachmentsBuilderList().stream()
        .filter(one -> one.getDetached() && !state.down().contains(new NodeId(one.getNodeId())))
        .forEach(attachment -> attachment.setReleased(true));
  }

  /** Edits a volume's record whenever its controller has nothing to do. */
  static InjectedBug.PlanMutation editing(BiConsumer<Snapshot, ClusterVolumeState.Builder> edit) {
    return (state, key, sound) ->
        key instanceof VolumeKey(String name) && sound.commands().isEmpty()
            ? ClusterVolumes.named(state, name)
                .flatMap(volume -> {
                  ClusterVolumeState.Builder next = volume.state().toBuilder();
                  edit.accept(state, next);
                  return Optional.of(next).filter(_ -> !next.build().equals(volume.state()));
                })
                .map(next -> new Command.Make(ClusterVolumes.put(next), Cause.Plain.VOLUME_CHANGED))
                .map(command -> Plan.builder().add(command).build())
                .orElse(sound)
            : sound;
  }
}
