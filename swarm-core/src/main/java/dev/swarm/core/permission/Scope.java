package dev.swarm.core.permission;

import dev.swarm.core.access.Principal;
import dev.swarm.core.access.Role;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.plan.Rejection.RejectedException;
import dev.swarm.core.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.text.Glob;
import docker.swarmkit.v1.Annotations;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The objects that a user operates. An existing object belongs to the stack that its label names. A
 * new object, or a volume, must also have a name that only its stack would use.
 */
record Scope(Principal user, Snapshot state) {
  boolean owns(String stack) {
    return user.role() == Role.DEPLOYER
        && !stack.isEmpty()
        && user.stacks().stream().anyMatch(pattern -> Glob.matches(pattern, stack));
  }

  boolean owns(Annotations object) {
    return owns(StackLabel.of(object));
  }

  /** Returns a denial; {@code action} completes "may not". */
  RejectedException denial(String action) {
    return new RejectedException(
        Refuse.denied(
            "user %s has the role %s and may not %s"
                .formatted(user.name(), user.role().name().toLowerCase(Locale.ROOT), action)));
  }

  void requireStack(String stack) throws RejectedException {
    if (!owns(stack)) {
      throw denial("operate stack %s: %s".formatted(stack, ownStacks()));
    }
  }

  void requireOwn(String kind, Annotations object) throws RejectedException {
    if (!owns(object)) {
      throw denial(
          "operate %s %s, whose label %s does not name one of the user's stacks: %s"
              .formatted(kind, object.getName(), StackLabel.KEY, ownStacks()));
    }
  }

  private String ownStacks() {
    return user.stacks().isEmpty()
        ? "the user has no stacks"
        : "the user's stacks are " + String.join(", ", user.stacks());
  }

  /** Checks a created or changed object. An object cannot move to another stack. */
  void requireOwn(String kind, Optional<Annotations> before, Annotations after)
      throws RejectedException {
    requireOwn(kind, before.orElse(after));
    String stack = StackLabel.of(before.orElse(after));
    if (!stack.equals(StackLabel.of(after))) {
      throw denial("change the label %s of %s %s".formatted(StackLabel.KEY, kind, after.getName()));
    }
    Optional<String> problem =
        before.isPresent() ? Optional.empty() : nameProblem(stack, after.getName(), false);
    if (problem.isPresent()) {
      throw denial("create %s %s: %s".formatted(kind, after.getName(), problem.get()));
    }
  }

  /**
   * Returns why a name is not the stack's. The name {@code a_b_data} belongs to stack {@code a_b}
   * if that stack exists, and otherwise to stack {@code a}.
   *
   * @param isPrefix whether any text may follow the name
   */
  Optional<String> nameProblem(String stack, String name, boolean isPrefix) {
    if (!name.startsWith(stack + "_")) {
      return Optional.of("the name must begin with " + stack + "_");
    }
    return stacks()
        .filter(other -> other.length() > stack.length() && other.startsWith(stack))
        .filter(
            other -> name.startsWith(other + "_") || (isPrefix && (other + "_").startsWith(name)))
        .filter(other -> !owns(other))
        .findAny()
        .map(other -> "stack " + other + " could have the same name");
  }

  private Stream<String> stacks() {
    return Stream.concat(
        state.stackRevisions().keys().stream(),
        Stream.concat(
                state.services().stream().map(service -> service.spec().getAnnotations()),
                state.networks().stream().map(each -> each.object().getSpec().getAnnotations()))
            .map(StackLabel::of));
  }

  /** Returns all versions of the secret or config that has this name. */
  static List<Annotations> versions(Table<String, ? extends Payload<?>> all, String name) {
    return all.stream()
        .filter(each -> each.originalName().equalsIgnoreCase(VersionNames.original(name)))
        .map(each -> each.annotations())
        .toList();
  }
}
