package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;

/** Gives the job of {@code compose run} the registry login of the service whose image it runs. */
final class JobLogin {
  private JobLogin() {}

  static Optional<Rejection> inherit(SpecChange change) {
    ServiceSpec job = change.spec();
    if (change.old().isEmpty()
        && ProjectLabels.isProject(job.getAnnotations())
        && ProjectLabels.isRun(job)
        && job.getTask().hasContainer()
        && loginOf(job).isEmpty()) {
      change.state().services().stream()
          .map(Service::spec)
          .filter(service -> hasSameStackAndImage(service, job))
          .map(JobLogin::loginOf)
          .filter(login -> !login.isEmpty())
          .findFirst()
          .ifPresent(login -> change.amend(withLogin(job, login)));
    }
    return Checks.OK;
  }

  private static boolean hasSameStackAndImage(ServiceSpec service, ServiceSpec job) {
    return ProjectLabels.isProject(service.getAnnotations())
        && StackLabel.of(service.getAnnotations()).equals(StackLabel.of(job.getAnnotations()))
        && service
            .getTask()
            .getContainer()
            .getImage()
            .equals(job.getTask().getContainer().getImage());
  }

  private static String loginOf(ServiceSpec spec) {
    return spec.getTask().getContainer().getPullOptions().getRegistryAuth();
  }

  private static ServiceSpec withLogin(ServiceSpec job, String login) {
    ServiceSpec.Builder spec = job.toBuilder();
    spec.getTaskBuilder().getContainerBuilder().getPullOptionsBuilder().setRegistryAuth(login);
    return spec.build();
  }
}
