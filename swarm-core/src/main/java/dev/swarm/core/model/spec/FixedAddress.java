package dev.swarm.core.model.spec;

import docker.swarmkit.v1.NetworkAttachmentConfig;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The IPv4 address that a service's only task has on one network, like Compose's {@code
 * ipv4_address}.
 *
 * @param network the attachment's target: a network's ID or name
 * @param address without a prefix length
 */
public record FixedAddress(String network, String address) {
  /** The driver option of the service's network attachment. Docker's clients keep it. */
  public static final String OPTION = "dev.swarm.ipv4-address";

  /** A number without leading zeros, so that each address has only one spelling. */
  private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";

  private static final Pattern IPV4 = Pattern.compile(OCTET + "(?:\\." + OCTET + "){3}");

  /** Whether {@code text} is a valid value of {@link #OPTION}, such as {@code 10.0.1.53}. */
  public static boolean isValid(String text) {
    return IPV4.matcher(text).matches();
  }

  /** Returns the attachment's address; empty if it has none, or a malformed one. */
  public static Optional<FixedAddress> of(NetworkAttachmentConfig attachment) {
    String text = attachment.getDriverAttachmentOptsOrDefault(OPTION, "");
    return !text.isEmpty() && isValid(text)
        ? Optional.of(new FixedAddress(attachment.getTarget(), text))
        : Optional.empty();
  }

  /** Returns the fixed addresses on all of a task's networks. */
  public static List<FixedAddress> allOf(TaskSpec task) {
    if (task.getNetworksCount() == 0) {
      return List.of();
    }
    return task.getNetworksList().stream().flatMap(attachment -> of(attachment).stream()).toList();
  }

  /** Returns a service's fixed addresses, without their networks. */
  public static List<String> addressesOf(ServiceSpec spec) {
    return allOf(spec.getTask()).stream().map(FixedAddress::address).toList();
  }

  public static boolean isUsedBy(TaskSpec task) {
    return !allOf(task).isEmpty();
  }
}
