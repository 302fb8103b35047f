package dev.swarm.cli.sim.outcome;

import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceResponse;
import java.util.stream.Stream;

/**
 * From feature level 12, {@code swarm} takes a written volume from a service only with {@code
 * --yes}.
 */
record UnmountCheck(RunHistory history) {
  Stream<String> violations() {
    return history
        .operations()
        .filter(one ->
            one.is("swarm service update") && one.line().has("mount-rm") && !one.line().has("yes"))
        .filter(one -> one.messages(UpdateServiceResponse.class).findAny().isPresent())
        .flatMap(this::unmountedBy);
  }

  private Stream<String> unmountedBy(Operation update) {
    String service = update.line().target();
    ServiceSpec requested = update.specs().getFirst();
    return history
        .containers(service)
        .filter(writer -> writer.runsAt(update.began()) && !history.isGlobal(writer))
        .filter(writer ->
            writer.healthy().plus(DataCheck.REPORTED_WITHIN).compareTo(update.began()) < 0
                && !new DataCheck(history).wasNeverSeenRunning(writer))
        .filter(writer ->
            !history.mayBeUnsafe(writer.created(), update.ended())
                && !history.wasRewound(writer.created(), update.ended()))
        .filter(writer ->
            history.specsInForce(service, writer.created(), update.began()).stream()
                .allMatch(spec -> spec.getTask().equals(writer.task().getSpec())))
        .flatMap(WrittenData::of)
        .filter(WrittenData::isLocalVolume)
        .filter(data ->
            requested.getTask().getContainer().getMountsList().stream()
                .noneMatch(kept -> kept.getSource().equals(data.mount().getSource())))
        .map(data ->
            "a volume is unmounted without consent: %s takes %s".formatted(update, data.name()));
  }
}
