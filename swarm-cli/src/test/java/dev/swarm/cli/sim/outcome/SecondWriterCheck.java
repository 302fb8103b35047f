package dev.swarm.cli.sim.outcome;

import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;
import java.util.stream.Stream;

/** From feature level 12, a service's data gets a second writer only after a consent. */
record SecondWriterCheck(RunHistory history) {
  Stream<String> violations() {
    return history
        .containers()
        .filter(one -> !history.isGlobal(one))
        .flatMap(next ->
            WrittenData.of(next)
                .flatMap(data ->
                    history
                        .containers(next.service())
                        .filter(old -> writesBeside(old, next, data))
                        .filter(old ->
                            !history.mayBeUnsafe(old.created(), next.started())
                                && !history.wasRewound(old.created(), next.started()))
                        .flatMap(old -> judge(old, next, data).stream())));
  }

  private static boolean writesBeside(Container old, Container next, WrittenData data) {
    return old.started().compareTo(next.started()) < 0
        && old.exited().compareTo(next.started()) > 0
        && (data.isShared() || old.host().equals(next.host()))
        && WrittenData.of(old).anyMatch(other -> other.name().equals(data.name()));
  }

  private Optional<String> judge(Container old, Container next, WrittenData data) {
    String service = next.service();
    String what = "%s starts beside %s, which writes %s".formatted(next, old, data.name());
    Consents consents = new Consents(history);
    if (consents.allowsSeveralWriters(service, old.created(), next.started())) {
      return Optional.empty();
    }
    boolean single =
        history.specsInForce(service, old.created(), next.started()).stream()
            .allMatch(WrittenData::isSingleReplica);
    boolean replaces = history.isSameReplica(old, next);
    if (single || (replaces && (data.isLocalVolume() || data.isTemplated()))) {
      boolean released =
          data.isShared()
              && (consents.removedNode(old, next.started())
                  || consents.drainedDownNode(old, next.started())
                  || (consents.hasOwnDelay(service, old.created(), next.started())
                      && history.wasDown(old.task().getNodeId(), old.created(), next.started())));
      return released ? Optional.empty() : Optional.of("a replacement is a second writer: " + what);
    }
    return !replaces && isScaledUp(old, next, data)
        ? Optional.of("a new replica is a second writer: " + what)
        : Optional.empty();
  }

  /** Whether the service's first step to several replicas came while {@code old} was running. */
  private boolean isScaledUp(Container old, Container next, WrittenData data) {
    if (data.isShared()
        || data.mount().getVolumeOptions().containsLabels("dev.swarm.volume.kind")) {
      return false;
    }
    return history.shownSpecs(next.service()).stream()
        .filter(shown -> !WrittenData.isSingleReplica(shown.spec()))
        .limit(1)
        .filter(shown -> shown.spec().hasReplicated() && !keepsReplicasApart(shown.spec()))
        .anyMatch(shown ->
            old.runsAt(shown.from())
                && old.task().getServiceId().equals(next.task().getServiceId())
                && WrittenData.mounts(shown.spec().getTask()).anyMatch(data.mount()::equals)
                && history
                    .specsInForce(next.service(), old.created(), shown.from().minusNanos(1))
                    .stream()
                    .allMatch(
                        spec -> WrittenData.mounts(spec.getTask()).anyMatch(data.mount()::equals)));
  }

  static boolean keepsReplicasApart(ServiceSpec spec) {
    return spec.getTask().getPlacement().getMaxReplicas() == 1
        || spec.getEndpoint().getPortsList().stream()
            .anyMatch(port ->
                port.getPublishMode() == PortConfig.PublishMode.HOST
                    && port.getPublishedPort() != 0);
  }
}
