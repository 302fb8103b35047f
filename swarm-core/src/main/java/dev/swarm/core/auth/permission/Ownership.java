package dev.swarm.core.auth.permission;

import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.base.text.Glob;
import dev.swarm.core.control.Networks;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.VersionNames;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigReference;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.SecretReference;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides what belongs to a deployer. The grant of a stack reserves the names {@code STACK_…},
 * whether or not the stack exists. If several grants reserve a name, the longest stack has it.
 */
record Ownership(Principal user, Snapshot state) {
  /** This pattern would reserve every name with an underscore, so it reserves none. */
  private static final String ALL_STACKS = "*";

  boolean ownsStack(String stack) {
    return user.role() == Role.DEPLOYER
        && !stack.isEmpty()
        && user.stacks().stream().anyMatch(pattern -> Glob.matches(pattern, stack));
  }

  /** A service outside any stack is an administrator's, whatever its name. */
  boolean ownsService(Annotations service) {
    return ownsStack(StackLabel.of(service));
  }

  /** A secret, config or network belongs to the stack in its label or, without one, in its name. */
  boolean ownsObject(Annotations object) {
    if (user.role() != Role.DEPLOYER || !StackLabel.of(object).isEmpty()) {
      return ownsStack(StackLabel.of(object));
    }
    String name = VersionNames.original(object.getName());
    String formerStack = object.getLabelsOrDefault(StackLabel.FORMER_KEY, "");
    // Forging this label gains nothing: the user could create that name with a stack label.
    if (user.stacks().contains(ALL_STACKS)
        && ownsStack(formerStack)
        && name.startsWith(formerStack + "_")) {
      return true;
    }
    return ownsStack(reservedFor(name))
        && state.services().stream()
            .map(Service::spec)
            .noneMatch(
                spec -> hasCloserStack(spec, name) && references(spec).anyMatch(name::equals));
  }

  /** Returns the stack for which the users' grants reserve a name; empty if there is none. */
  String reservedFor(String name) {
    return name.substring(
        0, patterns().mapToInt(each -> shortestMatch(each, name)).max().orElse(0));
  }

  /** Ignores case, as the names of objects do. */
  private static int shortestMatch(String pattern, String name) {
    for (int end = name.indexOf('_', 1); end > 0; end = name.indexOf('_', end + 1)) {
      if (Glob.matches(lowerCase(pattern), lowerCase(name.substring(0, end)))) {
        return end;
      }
    }
    return 0;
  }

  /** Explains why a name, or a name that begins with {@code prefix}, is another deployer's. */
  Optional<String> reservation(String name, Optional<String> prefix) {
    return Stream.concat(
            Stream.of(reservedFor(name)),
            prefix.stream()
                .flatMap(start ->
                    patterns()
                        .filter(each -> lowerCase(each + "_").startsWith(lowerCase(start)))
                        .sorted()))
        .filter(stack -> !stack.isEmpty() && !ownsStack(stack))
        .findFirst()
        .map(stack -> "the name is reserved for stack " + stack);
  }

  /** Explains why the user cannot have a name. */
  Optional<String> nameProblem(String name, Optional<String> prefix) {
    return user.stacks().stream().anyMatch(each -> Glob.matches(each + "_*", prefix.orElse(name)))
        ? reservation(name, prefix)
        : Optional.of("the name must begin with " + String.join("_ or ", user.stacks()) + "_");
  }

  /**
   * Whether a service's stack, such as {@code shop_eu}, fits a name better than the granted stack
   * {@code shop}. An administrator's stack has no grant that would protect the data that it uses.
   */
  boolean hasCloserStack(ServiceSpec service, String name) {
    String stack = StackLabel.of(service.getAnnotations());
    return name.startsWith(stack + "_")
        && !ownsStack(stack)
        && stack.length() > reservedFor(name).length();
  }

  private Stream<String> references(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    return Stream.of(
            container.getSecretsList().stream().map(SecretReference::getSecretName),
            container.getConfigsList().stream().map(ConfigReference::getConfigName),
            spec.getTask().getNetworksList().stream()
                .flatMap(
                    each -> Networks.find(each.getTarget(), state).map(Network::name).stream()))
        .flatMap(names -> names.map(VersionNames::original));
  }

  private Stream<String> patterns() {
    return Stream.concat(
            user.stacks().stream(),
            state.table(StoredKinds.USERS).stream()
                .flatMap(each -> each.spec().getStacksList().stream()))
        .filter(pattern -> !pattern.equals(ALL_STACKS));
  }

  private static String lowerCase(String text) {
    return text.toLowerCase(Locale.ROOT);
  }
}
