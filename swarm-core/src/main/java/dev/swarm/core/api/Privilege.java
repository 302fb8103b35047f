package dev.swarm.core.api;

import dev.swarm.core.PublicApi;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A kind of access to the host that a task gets only on a node that allows it. A node advertises
 * each privilege that it allows as an engine plugin of type {@link #PLUGIN_TYPE}.
 */
@PublicApi
public enum Privilege {
  /** Host devices. */
  DEVICES,
  /** GPUs, through a device driver of the engine. */
  GPUS,
  /** Security options other than {@code no-new-privileges}. */
  SECURITY_OPT,
  /** Privileged containers. */
  PRIVILEGED;

  public static final String PLUGIN_TYPE = "Privilege";

  /** The daemon option that lists the privileges that a node allows. */
  public static final String DAEMON_OPTION = "allow-privilege";

  /** Returns the name in the daemon option and in the plugin list, such as {@code security-opt}. */
  public String key() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public static Optional<Privilege> withKey(String key) {
    return Stream.of(values()).filter(privilege -> privilege.key().equals(key)).findFirst();
  }
}
