package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.SecretVariables;
import dev.swarm.core.model.spec.TaskFiles;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** Validates the secrets that a task gets as environment variables. */
final class SecretVariableValidator {
  private SecretVariableValidator() {}

  static Optional<Rejection> check(SpecFieldChange<TaskSpec> task) {
    return task.checkEach(SecretVariableValidator::targets, SecretVariableValidator::target)
        .or(() -> task.checkEach(SecretVariableValidator::clashes, SecretVariableValidator::clash));
  }

  /** Returns only the targets, so that rotating a secret does not validate them again. */
  private static List<String> targets(TaskSpec task) {
    return TaskFiles.secrets(task).stream().map(secret -> secret.getFile().getName()).toList();
  }

  private static Optional<Rejection> target(String target) {
    return Checks.refuseIf(
        target.startsWith(SecretVariables.PREFIX) && !SecretVariables.isVariable(target),
        "the secret target '%s' does not name a valid environment variable: use up to 255 letters, digits and underscores, and do not start with a digit"
            .formatted(target));
  }

  private static List<String> clashes(TaskSpec task) {
    Set<String> names =
        SecretVariables.in(task).stream().map(SecretVariables::name).collect(Collectors.toSet());
    return names.isEmpty()
        ? List.of()
        : SecretVariables.plainEnvironment(task).stream()
            .map(entry -> entry.split("=", 2)[0])
            .filter(names::contains)
            .toList();
  }

  private static Optional<Rejection> clash(String name) {
    return Optional.of(
        Refuse.invalid(
            "the environment variable %s is set both directly and from a secret: remove one of them"
                .formatted(name)));
  }
}
