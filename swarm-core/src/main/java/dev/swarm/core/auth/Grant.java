package dev.swarm.core.auth;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import com.google.protobuf.MessageOrBuilder;
import java.util.List;
import java.util.Locale;

/**
 * A kind of thing that an administrator gives to a deployer. Each has a list in {@code UserSpec},
 * and lists with the prefixes {@code add_} and {@code remove_} in {@code UpdateUserRequest}.
 */
public enum Grant {
  STACK,
  NETWORK,
  SECRET,
  CONFIG,
  VOLUME,
  SETTING,

  /** Has the patterns of the stacks whose volumes the deployer may delete. */
  DELETE_VOLUMES;

  /** The Compose keys that a {@link #SETTING} can name, as {@code KEY} or {@code KEY=VALUE}. */
  public static final List<String> SETTING_KEYS =
      List.of(
          "cap_add",
          "cluster_volumes.driver",
          "cluster_volumes.driver_opts",
          "cluster_volumes.mount_volume",
          "deploy.labels",
          "devices",
          "domains",
          "generic_resources",
          "gpus",
          "logging.driver",
          "logging.options",
          "networks.ipam",
          "oom_score_adj",
          "ports",
          "privileged",
          "secrets.driver",
          "security_opt",
          "sysctls",
          "ulimits",
          "volumes",
          "volumes.bind");

  public String noun() {
    return this == DELETE_VOLUMES ? flag() + " pattern" : flag();
  }

  /** Returns the name of the flag of {@code swarm user create}. */
  public String flag() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public List<String> get(MessageOrBuilder message, String prefix) {
    return ((List<?>) message.getField(field(message, prefix)))
        .stream().map(String.class::cast).toList();
  }

  public void set(Message.Builder message, String prefix, List<String> names) {
    message.setField(field(message, prefix), names);
  }

  private FieldDescriptor field(MessageOrBuilder message, String prefix) {
    String name = this == DELETE_VOLUMES ? "delete_volumes" : noun() + "s";
    return message.getDescriptorForType().findFieldByName(prefix + name);
  }
}
