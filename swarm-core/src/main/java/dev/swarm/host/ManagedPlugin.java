package dev.swarm.host;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A plugin that was installed with {@code docker plugin install} or {@code create}.
 *
 * @param name with its tag, such as {@code disks:latest}
 * @param types the interfaces that it implements, without their versions
 * @param socket exists only while the plugin runs
 */
public record ManagedPlugin(
    String name,
    boolean enabled,
    List<String> types,
    Path socket,
    Optional<PropagatedMount> propagatedMount) {
  public static final String SECRET_PROVIDER = "docker.secretprovider";
  public static final String CSI_CONTROLLER = "docker.csicontroller";
  public static final String CSI_NODE = "docker.csinode";

  /** The directory below which the plugin's mounts are visible on the host. */
  public record PropagatedMount(Path inPlugin, Path onHost) {}
}
