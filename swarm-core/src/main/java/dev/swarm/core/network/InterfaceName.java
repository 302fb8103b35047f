package dev.swarm.core.network;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The name of a container's interface on an overlay network. Docker Engine lets a remote driver
 * choose only a prefix, to which it appends an index that starts at 0.
 */
public final class InterfaceName {
  /** The attachment's driver option that names the interface. */
  public static final String OPTION = "com.docker.network.endpoint.ifname";

  /** The attachment's driver option with sysctls for the interface. */
  public static final String SYSCTLS_OPTION = "com.docker.network.endpoint.sysctls";

  public static final String DEFAULT_PREFIX = "eth";

  /** The names for which {@link #prefix} has a result, for messages. */
  public static final String RULE =
      "use up to 13 letters, digits or any of '_.-'; a name that ends in 0 may have 15, and is"
          + " required together with "
          + SYSCTLS_OPTION;

  private static final Pattern ENDS_IN_ZERO = Pattern.compile("\\w[\\w.-]{0,13}0");
  private static final Pattern SHORT = Pattern.compile("\\w[\\w.-]{0,12}");

  private InterfaceName() {}

  /** The prefix that results in the interface {@code name}, if there is one. */
  public static Optional<String> prefix(String name, boolean hasSysctls) {
    if (ENDS_IN_ZERO.matcher(name).matches()) {
      return Optional.of(name.substring(0, name.length() - 1));
    }
    // The kernel ends a name at its first NUL, which cuts off the index. The engine cannot use such
    // a name in the path of a sysctl.
    return SHORT.matcher(name).matches() && !hasSysctls
        ? Optional.of(name + '\0')
        : Optional.empty();
  }
}
