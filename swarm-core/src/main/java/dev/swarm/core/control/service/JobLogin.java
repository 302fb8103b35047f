package dev.swarm.core.control.service;

import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.StackLabel;
import docker.swarmkit.v1.ServiceSpec;

/** Gives the job of {@code compose run} the registry login of the service whose image it runs. */
final class JobLogin {
  private JobLogin() {}

  /** Amends a new job that has no login of its own. Leaves every other spec unchanged. */
  static void inherit(SpecChange change) {
    ServiceSpec job = change.spec();
    if (change.old().isPresent() || !isComposeRun(job) || !loginOf(job).isEmpty()) {
      return;
    }
    for (Service service : change.state().services().stream().toList()) {
      String login = loginOf(service.spec());
      if (hasSameStackAndImage(service.spec(), job) && !login.isEmpty()) {
        change.amend(withLogin(job, login));
        return;
      }
    }
  }

  private static boolean isComposeRun(ServiceSpec spec) {
    return ProjectLabels.isProject(spec.getAnnotations())
        && ProjectLabels.isRun(spec)
        && spec.getTask().hasContainer();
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
