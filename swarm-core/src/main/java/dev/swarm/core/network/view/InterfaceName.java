package dev.swarm.core.network.view;

import java.util.Optional;
import java.util.regex.Pattern;

/** Validates the name that a user requests for a container's network interface. */
public final class InterfaceName {
  /** The attachment's driver option that names the interface. */
  public static final String OPTION = "com.docker.network.endpoint.ifname";

  /** The attachment's driver option with sysctls for the interface. */
  public static final String SYSCTLS_OPTION = "com.docker.network.endpoint.sysctls";

  public static final String DEFAULT_PREFIX = "eth";

  /** The naming rule, as shown in error messages. */
  public static final String RULE = "use up to 15 letters, digits or any of '_.-'";

  private static final Pattern VALID = Pattern.compile("\\w[\\w.-]{0,14}");

  private InterfaceName() {}

  public static boolean isValid(String name) {
    return VALID.matcher(name).matches();
  }

  /**
   * Strips the trailing 0 from an interface name ({@code eth0} gives {@code eth}), since Docker
   * Engine appends the index to a prefix itself. Empty if the name is invalid or has another form.
   */
  public static Optional<String> prefix(String name) {
    return isValid(name) && name.length() > 1 && name.endsWith("0")
        ? Optional.of(name.substring(0, name.length() - 1))
        : Optional.empty();
  }
}
