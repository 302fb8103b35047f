package dev.swarm.core.auth.permission;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import docker.swarmkit.v1.Annotations;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** Denies what a user's grants do not cover. */
record Scope(Principal user, Snapshot state) {
  static final String SERVICE = "service";

  Ownership ownership() {
    return new Ownership(user, state);
  }

  /** Returns a denial; {@code action} completes "may not". */
  RejectedException denial(String action) {
    return denial(user, action);
  }

  static RejectedException denial(Principal user, String action) {
    return new RejectedException(
        Refuse.denied(
            "user %s has the role %s and may not %s"
                .formatted(user.name(), user.role().name().toLowerCase(Locale.ROOT), action)));
  }

  void requireStack(String stack) throws RejectedException {
    if (!ownership().ownsStack(stack)) {
      throw denial("operate stack %s: %s".formatted(stack, ownStacks()));
    }
  }

  void requireOwn(String kind, Annotations object) throws RejectedException {
    boolean isService = kind.equals(SERVICE);
    if (!(isService ? ownership().ownsService(object) : ownership().ownsObject(object))) {
      throw denial(
          "operate %s %s, whose %s does not assign it to one of the user's stacks: %s"
              .formatted(
                  kind,
                  object.getName(),
                  isService || !StackLabel.of(object).isEmpty()
                      ? "label " + StackLabel.KEY
                      : "name (STACK_NAME)",
                  ownStacks()));
    }
  }

  /** Denies {@code action}, such as "set", for the first setting that the user was not granted. */
  void requireGranted(String action, Stream<Setting> settings, String object)
      throws RejectedException {
    Optional<Setting> denied = settings.filter(each -> !each.isGrantedTo(user)).findFirst();
    if (denied.filter(Setting::isMistake).isPresent()) {
      throw new RejectedException(Refuse.invalid(denied.get().correct(object)));
    }
    if (denied.isPresent()) {
      throw denial(action + " " + denied.get().explain(object, user));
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
    if (!kind.equals(SERVICE) && StackLabel.of(after).isEmpty()) {
      requireOwn(kind, after);
      return;
    }
    if (stack.isEmpty()) {
      throw denial(
          "add %s %s to a stack, whose removal would delete it: declare it as external"
              .formatted(kind, after.getName()));
    }
    if (!stack.equals(StackLabel.of(after))) {
      throw denial("change the label %s of %s %s".formatted(StackLabel.KEY, kind, after.getName()));
    }
    Optional<String> problem =
        after.getName().startsWith(stack + "_")
            ? ownership().reservation(after.getName(), Optional.empty())
            : Optional.of("the name must begin with " + stack + "_");
    if (before.isEmpty() && problem.isPresent()) {
      throw denial("create %s %s: %s".formatted(kind, after.getName(), problem.get()));
    }
  }

  /** Returns all versions of the secret or config that has this name. */
  static List<Annotations> versions(Table<String, ? extends Payload<?>> all, String name) {
    return all.stream()
        .filter(each -> each.originalName().equalsIgnoreCase(VersionNames.original(name)))
        .map(each -> each.annotations())
        .toList();
  }
}
