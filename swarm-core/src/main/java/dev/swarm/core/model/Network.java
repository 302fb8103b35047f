package dev.swarm.core.model;

import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * A swarm-scoped network.
 *
 * @param object the SwarmKit message; its own ID and meta fields are ignored
 */
public record Network(String id, Meta meta, docker.swarmkit.v1.Network object) {
  public static final String PREDEFINED_LABEL = "com.docker.swarm.predefined";

  /** The label that links an engine's local network to the ID of a swarm network. */
  public static final String ID_LABEL = "dev.swarm.network.id";

  /** The label on an engine's local network that holds the swarm network's driver. */
  public static final String DRIVER_LABEL = "dev.swarm.network.driver";

  /** The label on an engine's local network that holds the node ID. */
  public static final String NODE_LABEL = "dev.swarm.node.id";

  /** The option that enables encryption. As in Docker Engine, its value is ignored. */
  private static final String ENCRYPTED = "encrypted";

  /** The option that lists the network's VXLAN IDs, one per subnet. */
  public static final String VXLAN_IDS = "com.docker.network.driver.overlay.vxlanid_list";

  /** The option that sets the network's MTU, in bytes. */
  public static final String MTU_OPTION = "com.docker.network.driver.mtu";

  /**
   * Parses the value of the {@code com.docker.network.driver.mtu} option; empty unless it is a
   * number from 100 to 99999.
   */
  public static OptionalInt mtu(String text) {
    return text.matches("[1-9]\\d{2,4}")
        ? OptionalInt.of(Integer.parseInt(text))
        : OptionalInt.empty();
  }

  /** Whether the network's spec demands encryption. See also {@link #isEncryptedBySwarm}. */
  public boolean isEncrypted() {
    return object.getSpec().getDriverConfig().containsOptions(ENCRYPTED);
  }

  /** Whether only the swarm's {@code --data-path-encryption} encrypts this network. */
  public boolean isEncryptedBySwarm() {
    return object.getDriverState().containsOptions(ENCRYPTED) && !isEncrypted();
  }

  /**
   * Returns a copy that follows the swarm's setting. The option goes into the driver's state, from
   * which Docker Engine nodes create their networks, and never into the spec.
   */
  public Network withSwarmEncryption(boolean on) {
    if (isEncrypted()) {
      return this;
    }
    docker.swarmkit.v1.Network.Builder changed = object.toBuilder();
    if (on) {
      changed.getDriverStateBuilder().putOptions(ENCRYPTED, "");
    } else {
      changed.getDriverStateBuilder().removeOptions(ENCRYPTED);
    }
    return withObject(changed.build());
  }

  /** Returns the VXLAN IDs, in subnet order. */
  public List<Integer> vxlanIds() {
    return vxlanIds(object.getDriverState().getOptionsOrDefault(VXLAN_IDS, ""));
  }

  /** Parses a comma-separated list of VXLAN IDs, skipping malformed items. */
  public static List<Integer> vxlanIds(String list) {
    List<Integer> ids = new ArrayList<>();
    for (String one : list.split(",", -1)) {
      if (one.matches("\\d{1,8}")) {
        ids.add(Integer.parseInt(one));
      }
    }
    return ids;
  }

  public String name() {
    return object.getSpec().getAnnotations().getName();
  }

  public boolean isIngress() {
    return object.getSpec().getIngress();
  }

  /**
   * Whether this is a network built into Docker Engine, such as {@code host} or {@code bridge},
   * stored only so that services can refer to it.
   */
  public boolean isPredefined() {
    return object
        .getSpec()
        .getAnnotations()
        .getLabelsOrDefault(PREDEFINED_LABEL, "")
        .equals("true");
  }

  /** Whether this is an overlay network, whose addresses the managers allocate. */
  public boolean spansNodes() {
    return object.getDriverState().getName().equals("overlay");
  }

  /** Whether {@code target} is this network's ID or, ignoring case, its name. */
  public boolean isNamedBy(String target) {
    return target.equals(id) || target.equalsIgnoreCase(name());
  }

  public Network withMeta(Meta newMeta) {
    return new Network(id, newMeta, object);
  }

  public Network withObject(docker.swarmkit.v1.Network newObject) {
    return new Network(id, meta, newObject);
  }
}
