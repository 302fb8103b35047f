package dev.swarm.cli.sim;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import docker.swarmkit.v1.TaskSpec;

/** Checks that the managers keep each pushed image that a service, rollback or task needs. */
record PushedImageInvariant(Simulation simulation) implements InvariantChecker.Invariant {
  static final String MISSING = "which the managers do not keep for its stack";

  @Override
  public void check(Snapshot before, Snapshot after) {
    for (Service service : after.services().values()) {
      require(after, service.name(), service.spec().getTask());
      service.previous().ifPresent(spec -> require(after, service.name(), spec.getTask()));
    }
    for (Task task : after.tasks().values()) {
      if (task.isRunnable() && !task.state().isTerminal()) {
        require(after, task.template().service().getName(), task.template().spec());
      }
    }
  }

  private void require(Snapshot state, String service, TaskSpec task) {
    String image = task.getContainer().getImage();
    if (image.startsWith("pushed.swarm/")
        && state.table(StoredKinds.PUSHED_IMAGES).stream()
            .filter(kept -> kept.stack().isEmpty() || service.startsWith(kept.stack() + "_"))
            .noneMatch(kept -> kept.reference().equals(image))) {
      simulation.reportViolation("service %s needs %s, %s".formatted(service, image, MISSING));
    }
  }
}
