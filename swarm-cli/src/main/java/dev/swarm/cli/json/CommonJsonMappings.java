package dev.swarm.cli.json;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.DiscreteGenericResource;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.GenericResource;
import docker.swarmkit.v1.Meta;
import docker.swarmkit.v1.NamedGenericResource;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.Resources;
import docker.swarmkit.v1.Version;

/** JSON mappings that several Engine API objects share, such as metadata, resources and ports. */
final class CommonJsonMappings {
  static final ProtobufJsonMapping VERSION =
      ProtobufJsonMapping.of(Version.getDefaultInstance()).field("Index", "index").build();

  static final ProtobufJsonMapping META =
      ProtobufJsonMapping.of(Meta.getDefaultInstance())
          .always("Version", "version", VERSION)
          .always("CreatedAt", "created_at")
          .always("UpdatedAt", "updated_at")
          .build();

  static final ProtobufJsonMapping ANNOTATIONS =
      ProtobufJsonMapping.of(Annotations.getDefaultInstance())
          .field("Name", "name")
          .always("Labels", "labels")
          .build();

  static final ProtobufJsonMapping DRIVER =
      ProtobufJsonMapping.of(Driver.getDefaultInstance())
          .field("Name", "name")
          .field("Options", "options")
          .build();

  static final ProtobufJsonMapping PLATFORM =
      ProtobufJsonMapping.of(Platform.getDefaultInstance())
          .field("Architecture", "architecture")
          .field("OS", "os")
          .build();

  static final ProtobufJsonMapping GENERIC_RESOURCE =
      ProtobufJsonMapping.of(GenericResource.getDefaultInstance())
          .field(
              "NamedResourceSpec",
              "named_resource_spec",
              ProtobufJsonMapping.of(NamedGenericResource.getDefaultInstance())
                  .field("Kind", "kind")
                  .field("Value", "value")
                  .build())
          .field(
              "DiscreteResourceSpec",
              "discrete_resource_spec",
              ProtobufJsonMapping.of(DiscreteGenericResource.getDefaultInstance())
                  .field("Kind", "kind")
                  .field("Value", "value", ScalarJsonConverter.AMOUNT)
                  .build())
          .build();

  static final ProtobufJsonMapping RESOURCES =
      ProtobufJsonMapping.of(Resources.getDefaultInstance())
          .field("NanoCPUs", "nano_cpus", ScalarJsonConverter.AMOUNT)
          .field("MemoryBytes", "memory_bytes", ScalarJsonConverter.AMOUNT)
          .field("GenericResources", "generic", GENERIC_RESOURCE)
          .build();

  static final ProtobufJsonMapping PORT =
      ProtobufJsonMapping.of(PortConfig.getDefaultInstance())
          .field("Name", "name")
          .always("Protocol", "protocol")
          .field("TargetPort", "target_port", ScalarJsonConverter.PORT)
          .field("PublishedPort", "published_port", ScalarJsonConverter.PORT)
          .always("PublishMode", "publish_mode")
          .field("HostIP", "host_ip")
          .check(CommonJsonMappings::targetByDefault)
          .build();

  private static void targetByDefault(JsonValueWithPath.Members in, Message.Builder port) {
    FieldDescriptor target =
        port.getDescriptorForType().findFieldByNumber(PortConfig.TARGET_PORT_FIELD_NUMBER);
    FieldDescriptor published =
        port.getDescriptorForType().findFieldByNumber(PortConfig.PUBLISHED_PORT_FIELD_NUMBER);
    if ((Integer) port.getField(target) == 0) {
      port.setField(target, port.getField(published));
    }
  }

  private CommonJsonMappings() {}
}
