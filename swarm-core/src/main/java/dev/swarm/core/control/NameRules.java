package dev.swarm.core.control;

import dev.swarm.core.model.spec.NameSyntax;
import dev.swarm.core.store.plan.Rejection;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates the names of services, networks, secrets, configs and runtimes. */
public final class NameRules {
  private static final Pattern RUNTIME = Pattern.compile("[a-zA-Z0-9]{3,32}");

  private NameRules() {}

  /** Validates a service or network name, which must resolve in DNS. */
  public static Optional<Rejection> dnsLabel(String what, String name) {
    if (name.isEmpty()) {
      return Checks.refuseIf(true, "a " + what + " needs a name");
    }
    if (name.length() > NameSyntax.DNS_LABEL.lengthMax()) {
      return Checks.refuseIf(
          true,
          "the name of a %s must have at most %d characters"
              .formatted(what, NameSyntax.DNS_LABEL.lengthMax()));
    }
    return Checks.refuseIf(
        !NameSyntax.DNS_LABEL.accepts(name),
        () ->
            ("'%s' is not a valid %s name: use letters, digits, - and _, and begin and end with a"
                    + " letter or digit")
                .formatted(name, what));
  }

  /** Validates a secret or config name, which becomes a file name. */
  public static Optional<Rejection> fileName(String what, String name) {
    if (name.isEmpty()) {
      return Checks.refuseIf(true, "a " + what + " needs a name");
    }
    return Checks.refuseIf(
        !NameSyntax.FILE_NAME.accepts(name),
        () ->
            ("'%s' is not a valid %s name: use at most %d letters, digits, -, _ and ., and begin"
                    + " and end with a letter or digit")
                .formatted(name, what, NameSyntax.FILE_NAME.lengthMax()));
  }

  public static Optional<Rejection> runtime(String kind) {
    if (kind.equalsIgnoreCase("container") || kind.equalsIgnoreCase("attachment")) {
      return Checks.refuseIf(
          true,
          "'" + kind + "' is a reserved runtime name: choose another name for the custom runtime");
    }
    return Checks.refuseIf(
        !RUNTIME.matcher(kind).matches(),
        "'" + kind + "' is not a valid runtime name: use 3 to 32 letters and digits");
  }
}
