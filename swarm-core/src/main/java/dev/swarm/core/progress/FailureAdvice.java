package dev.swarm.core.progress;

import dev.swarm.core.model.RegistryError;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.core.model.spec.ServiceNames;
import dev.swarm.core.model.spec.StackLabel;

/** Says what to do about a failed service, in the commands with which its owner manages it. */
final class FailureAdvice {
  private FailureAdvice() {}

  static String afterPause(Service service, boolean inRollback) {
    if (isOfProject(service)) {
      return "%s Fix it and run 'swarm compose up' again%s."
          .formatted(
              diagnosis(service),
              inRollback
                  ? ""
                  : ", or return to the last version with 'swarm stack rollback "
                      + stackOf(service)
                      + "'");
    }
    return "Run 'swarm service ps --no-trunc %s' to list all tasks. Fix the service with 'swarm service update'%s."
        .formatted(
            service.name(),
            inRollback
                ? ""
                : ", or roll it back with 'swarm service rollback " + service.name() + "'");
  }

  static String afterRollback(Service service) {
    return "The service has its previous specification. Fix the cause and %s again."
        .formatted(isOfProject(service) ? "run 'swarm compose up'" : "update it");
  }

  /** Empty outside a project, where the client has its own advice. */
  static String inCrashLoop(Service service) {
    return isOfProject(service)
        ? diagnosis(service) + " Fix it and run 'swarm compose up' again."
        : "";
  }

  static String withoutImage(Task rejected) {
    RegistryError error =
        RegistryError.ofTask(rejected.status().err()).orElse(RegistryError.DENIED);
    return "The service keeps trying, but %s: %s.".formatted(error.cause(), error.remedy());
  }

  private static String diagnosis(Service service) {
    return "Run 'swarm compose logs %1$s' and 'swarm compose ps --all --no-trunc %1$s' to find the cause."
        .formatted(ServiceNames.shortName(service.spec().getAnnotations()));
  }

  private static boolean isOfProject(Service service) {
    return ProjectLabels.isProject(service.spec().getAnnotations());
  }

  private static String stackOf(Service service) {
    return StackLabel.of(service.spec().getAnnotations());
  }
}
