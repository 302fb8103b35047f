package dev.swarm.cli.sim;

import dev.swarm.core.model.spec.LeaveVolumes;
import dev.swarm.core.model.spec.MultipleWriters;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.stream.Stream;

/** Implements the bugs by which the managers act on a consent that the user has not given. */
final class ConsentBugInjector {
  private ConsentBugInjector() {}

  /** Returns the request as the managers understand it. */
  @SuppressWarnings("unchecked") // each case keeps the request's type
  static <Q> Q alter(Simulation simulation, Q request) {
    return (Q)
        switch (request) {
          case UpdateNodeRequest update
              when hasAny(
                      simulation, InjectedBug.DRAIN_LEAVES_VOLUME, InjectedBug.DRAIN_LEAVES_PATH)
                  && update.getSpec().getAvailability() == NodeSpec.Availability.DRAIN -> {
            UpdateNodeRequest.Builder altered = update.toBuilder();
            altered.getSpecBuilder().getAnnotationsBuilder().putLabels(LeaveVolumes.LABEL, "true");
            yield altered.build();
          }
          case CreateServiceRequest create
              when hasAny(simulation, InjectedBug.PARTITIONED_WRITER_REPLACED) ->
              create.toBuilder().setSpec(withSeveralWriters(create.getSpec())).build();
          case UpdateServiceRequest update
              when hasAny(simulation, InjectedBug.WRITER_STARTS_FIRST, InjectedBug.WRITER_SCALED) ->
              update.toBuilder().setSpec(withSeveralWriters(update.getSpec())).build();
          case UpdateServiceRequest update when hasAny(simulation, InjectedBug.UNMOUNT_UNCHECKED) ->
              update.toBuilder().clearKeepData().build();
          default -> request;
        };
  }

  private static boolean hasAny(Simulation simulation, InjectedBug... bugs) {
    return Stream.of(bugs).anyMatch(simulation::hasBug);
  }

  private static ServiceSpec.Builder withSeveralWriters(ServiceSpec spec) {
    ServiceSpec.Builder altered = spec.toBuilder();
    altered.getAnnotationsBuilder().putLabels(MultipleWriters.LABEL, "true");
    return altered;
  }
}
