package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import dev.swarm.core.model.Meta;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.IPAMConfig;
import docker.swarmkit.v1.IPAMOptions;
import docker.swarmkit.v1.Network;
import docker.swarmkit.v1.NetworkAttachment;
import docker.swarmkit.v1.NetworkSpec;
import java.util.Map;
import java.util.TreeMap;

/**
 * Converts networks between protobuf and Engine API JSON. A network embedded in a task has a
 * different JSON format than one under {@code /networks}.
 */
public final class NetworkJsonMappings {
  private static final ProtobufJsonMapping IPAM =
      ProtobufJsonMapping.of(IPAMOptions.getDefaultInstance())
          .orEmpty("Driver", "driver", CommonJsonMappings.DRIVER)
          .field(
              "Configs",
              "configs",
              ProtobufJsonMapping.of(IPAMConfig.getDefaultInstance())
                  .field("Subnet", "subnet")
                  .field("Range", "range")
                  .field("Gateway", "gateway")
                  .build())
          .build();

  private static final ProtobufJsonMapping SPEC =
      ProtobufJsonMapping.of(NetworkSpec.getDefaultInstance())
          .inline("annotations", CommonJsonMappings.ANNOTATIONS)
          .field("DriverConfiguration", "driver_config", CommonJsonMappings.DRIVER)
          .field("IPv6Enabled", "ipv6_enabled")
          .field("Internal", "internal")
          .field("Attachable", "attachable")
          .field("Ingress", "ingress")
          .field("IPAMOptions", "ipam", IPAM)
          .member(new ConfigFrom())
          .written((from, out) -> out.put("Scope", "swarm"))
          .build();

  private static final ProtobufJsonMapping NETWORK =
      ProtobufJsonMapping.of(Network.getDefaultInstance())
          .always("ID", "id")
          .inline("meta", CommonJsonMappings.META)
          .always("Spec", "spec", SPEC)
          .orEmpty("DriverState", "driver_state", CommonJsonMappings.DRIVER)
          .field("IPAMOptions", "ipam", IPAM)
          .build();

  static final ProtobufJsonCache NETWORK_OF_TASK = new ProtobufJsonCache(NETWORK);

  static final ProtobufJsonMapping ATTACHMENT =
      ProtobufJsonMapping.of(NetworkAttachment.getDefaultInstance())
          .always("Network", "network", NETWORK_OF_TASK)
          .field("Addresses", "addresses")
          .build();

  private static final ProtobufJsonMapping RESOURCE_IPAM =
      ProtobufJsonMapping.of(IPAMOptions.getDefaultInstance())
          .member(new FlatDriver("Driver", "Options", "default"))
          .field(
              "Config",
              "configs",
              ProtobufJsonMapping.of(IPAMConfig.getDefaultInstance())
                  .field("Subnet", "subnet")
                  .field("IPRange", "range")
                  .field("Gateway", "gateway")
                  .field("AuxiliaryAddresses", "reserved")
                  .build())
          .build();

  public static final ProtobufJsonMapping CREATE =
      ProtobufJsonMapping.of(NetworkSpec.getDefaultInstance())
          .inline("annotations", CommonJsonMappings.ANNOTATIONS)
          .member(new FlatDriver("Driver", "Options", "overlay"))
          .field("EnableIPv6", "ipv6_enabled")
          .field("Internal", "internal")
          .field("Attachable", "attachable")
          .field("Ingress", "ingress")
          .field("IPAM", "ipam", RESOURCE_IPAM)
          .member(new ConfigFrom())
          .ignored("CheckDuplicate", "Scope", "EnableIPv4", "ConfigOnly")
          .build();

  private NetworkJsonMappings() {}

  public static ObjectNode resource(Network network) {
    NetworkSpec spec = network.getSpec();
    ObjectNode out = JsonNodeFactory.instance.objectNode();
    out.put("Name", spec.getAnnotations().getName());
    out.put("Id", network.getId());
    out.put("Created", ApiTimeFormatter.rfc3339(network.getMeta().getCreatedAt()));
    out.put("Scope", "swarm");
    out.put("Driver", network.getDriverState().getName());
    out.put("EnableIPv4", true);
    out.put("EnableIPv6", spec.getIpv6Enabled());
    out.set("IPAM", RESOURCE_IPAM.write(network.getIpam()));
    out.put("Internal", spec.getInternal());
    out.put("Attachable", spec.getAttachable());
    out.put("Ingress", spec.getIngress());
    out.putObject("ConfigFrom").put("Network", spec.getNetwork());
    out.put("ConfigOnly", false);
    out.putNull("Containers");
    out.set("Options", map(ownOptions(network)));
    out.set("Labels", map(spec.getAnnotations().getLabelsMap()));
    return out;
  }

  /** Omits the swarm's encryption, because tools compare these options with those they set. */
  private static Map<String, String> ownOptions(Network network) {
    return new dev.swarm.core.model.Network(network.getId(), Meta.NONE, network)
        .withSwarmEncryption(false)
        .object()
        .getDriverState()
        .getOptionsMap();
  }

  private static ObjectNode map(Map<String, String> values) {
    ObjectNode out = JsonNodeFactory.instance.objectNode();
    new TreeMap<>(values).forEach(out::put);
    return out;
  }

  /**
   * Maps a network or IPAM driver, which is one nested message in protobuf, to separate JSON fields
   * for its name and options.
   */
  private record FlatDriver(String name, String options, String fallback)
      implements ProtobufJsonMapping.FieldRule {
    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {
      Driver.Builder driver = Driver.newBuilder();
      String given = in.get(name).map(v -> (String) ScalarJsonConverter.STRING.read(v)).orElse("");
      driver.setName(given.isEmpty() ? fallback : given);
      in.get(options)
          .ifPresent(all ->
              all.entries()
                  .forEach((k, v) ->
                      driver.putOptions(
                          k, v.isNull() ? "" : (String) ScalarJsonConverter.STRING.read(v))));
      switch (into) {
        case IPAMOptions.Builder ipam -> ipam.setDriver(driver);
        case NetworkSpec.Builder spec -> spec.setDriverConfig(driver);
        default ->
            throw new IllegalArgumentException(
                "there is no driver field in the protobuf message "
                    + into.getDescriptorForType().getName());
      }
    }

    @Override
    public void write(Message from, ObjectNode out) {
      Driver driver =
          from instanceof IPAMOptions ipam
              ? ipam.getDriver()
              : ((NetworkSpec) from).getDriverConfig();
      out.put(name, driver.getName());
      if (driver.getOptionsCount() == 0) {
        out.putNull(options);
      } else {
        out.set(options, map(driver.getOptionsMap()));
      }
    }
  }

  /** Maps {@code ConfigFrom.Network}, the name of a config-only network, to its protobuf field. */
  private static final class ConfigFrom implements ProtobufJsonMapping.FieldRule {
    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {
      in.get("ConfigFrom")
          .flatMap(from -> from.members().get("Network"))
          .map(v -> (String) ScalarJsonConverter.STRING.read(v))
          .filter(name -> !name.isEmpty())
          .ifPresent(((NetworkSpec.Builder) into)::setNetwork);
    }

    @Override
    public void write(Message from, ObjectNode out) {
      String network = ((NetworkSpec) from).getNetwork();
      if (!network.isEmpty()) {
        out.putObject("ConfigFrom").put("Network", network);
      }
    }
  }
}
