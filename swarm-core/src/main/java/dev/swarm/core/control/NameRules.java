package dev.swarm.core.control;

import dev.swarm.core.store.plan.Rejection;
import java.util.Optional;
import java.util.regex.Pattern;

/** Validates the names of services, networks, secrets, configs and runtimes. */
public final class NameRules {
  private static final int DNS_LABEL_CHARS_MAX = 63;
  private static final int SECRET_CHARS_MAX = 64;
  private static final Pattern DNS_LABEL =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9_-]*[a-zA-Z0-9])?");
  private static final Pattern SECRET =
      Pattern.compile("[a-zA-Z0-9](?:[a-zA-Z0-9_.-]*[a-zA-Z0-9])?");
  private static final Pattern RUNTIME = Pattern.compile("[a-zA-Z0-9]{3,32}");

  private NameRules() {}

  /** Validates a service or network name, which must resolve in DNS. */
  public static Optional<Rejection> dnsLabel(String what, String name) {
    if (name.isEmpty()) {
      return Checks.refuseIf(true, "a " + what + " needs a name");
    }
    if (name.length() > DNS_LABEL_CHARS_MAX) {
      return Checks.refuseIf(
          true,
          "the name of a %s must have at most %d characters".formatted(what, DNS_LABEL_CHARS_MAX));
    }
    return Checks.refuseIf(
        !DNS_LABEL.matcher(name).matches(),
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
        name.length() > SECRET_CHARS_MAX || !SECRET.matcher(name).matches(),
        () ->
            ("'%s' is not a valid %s name: use at most %d letters, digits, -, _ and ., and begin"
                    + " and end with a letter or digit")
                .formatted(name, what, SECRET_CHARS_MAX));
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
