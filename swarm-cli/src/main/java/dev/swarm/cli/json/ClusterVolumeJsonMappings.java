package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import docker.swarmkit.v1.CapacityRange;
import docker.swarmkit.v1.Driver;
import docker.swarmkit.v1.TopologyRequirement;
import docker.swarmkit.v1.Volume;
import docker.swarmkit.v1.VolumeAccessMode;
import docker.swarmkit.v1.VolumeInfo;
import docker.swarmkit.v1.VolumePublishStatus;
import docker.swarmkit.v1.VolumeSecret;
import docker.swarmkit.v1.VolumeSpec;
import java.util.Map;

/** JSON mappings for cluster volumes under Docker's {@code /volumes}. */
public final class ClusterVolumeJsonMappings {
  private static final ProtobufJsonMapping ACCESS_MODE =
      ProtobufJsonMapping.of(VolumeAccessMode.getDefaultInstance())
          .always(
              "Scope",
              "scope",
              EnumJsonConverter.renaming(
                  VolumeAccessMode.Scope.getDescriptor(),
                  Map.of("single-node", "single", "multi-node", "multi")))
          .always(
              "Sharing",
              "sharing",
              EnumJsonConverter.renaming(
                  VolumeAccessMode.Sharing.getDescriptor(),
                  Map.of("read-only", "readonly", "one-writer", "onewriter")))
          .field(
              "MountVolume",
              "mount",
              ProtobufJsonMapping.conventional(VolumeAccessMode.MountVolume.getDefaultInstance()))
          .field(
              "BlockVolume",
              "block",
              ProtobufJsonMapping.conventional(VolumeAccessMode.BlockVolume.getDefaultInstance()))
          .build();

  /** The part of a spec that local volumes lack. */
  public static final ProtobufJsonMapping CLUSTER_SPEC =
      ProtobufJsonMapping.of(VolumeSpec.getDefaultInstance())
          .field("Group", "group")
          .field("AccessMode", "access_mode", ACCESS_MODE)
          .field(
              "AccessibilityRequirements",
              "AccessibilityRequirements",
              ProtobufJsonMapping.conventional(TopologyRequirement.getDefaultInstance()))
          .field(
              "CapacityRange",
              "capacity_range",
              ProtobufJsonMapping.of(CapacityRange.getDefaultInstance())
                  .always("RequiredBytes", "required_bytes")
                  .always("LimitBytes", "limit_bytes")
                  .build())
          .field(
              "Secrets",
              "secrets",
              ProtobufJsonMapping.of(VolumeSecret.getDefaultInstance())
                  .always("Key", "key")
                  .always("Secret", "secret")
                  .build())
          .always("Availability", "availability")
          .field("DiskName", "disk_name")
          .build();

  /** The body of {@code POST /volumes/create}. */
  public static final ProtobufJsonMapping CREATE =
      common("DriverOpts").group("ClusterVolumeSpec", CLUSTER_SPEC).build();

  private static final ProtobufJsonMapping PUBLISH_STATUS =
      ProtobufJsonMapping.of(VolumePublishStatus.getDefaultInstance())
          .field("NodeID", "node_id")
          .always(
              "State",
              "state",
              EnumJsonConverter.renaming(
                  VolumePublishStatus.State.getDescriptor(),
                  Map.of("pending-unpublish", "pending-controller-unpublish")))
          .field("PublishContext", "publish_context")
          .field("Message", "message")
          .build();

  private static final ProtobufJsonMapping CLUSTER_VOLUME =
      ProtobufJsonMapping.of(Volume.getDefaultInstance())
          .always("ID", "id")
          .inline("meta", CommonJsonMappings.META)
          .inline(
              "spec",
              ProtobufJsonMapping.of(VolumeSpec.getDefaultInstance())
                  .group("Spec", CLUSTER_SPEC)
                  .build())
          .field("PublishStatus", "publish_status", PUBLISH_STATUS)
          .field(
              "Info",
              "volume_info",
              ProtobufJsonMapping.conventional(VolumeInfo.getDefaultInstance()))
          .field("PendingDelete", "pending_delete")
          .field("InUseElsewhere", "in_use_elsewhere")
          .field("Error", "error")
          .field("Services", "services")
          .build();

  public static final ProtobufJsonMapping VOLUME =
      ProtobufJsonMapping.of(Volume.getDefaultInstance())
          .group("ClusterVolume", CLUSTER_VOLUME)
          .inline("spec", common("Options").build())
          .written((from, out) ->
              out.put(
                      "CreatedAt",
                      ApiTimeFormatter.rfc3339(((Volume) from).getMeta().getCreatedAt()))
                  .put("Mountpoint", "")
                  .put("Scope", "global"))
          .build();

  private ClusterVolumeJsonMappings() {}

  /** Maps the fields that local volumes have too. */
  private static ProtobufJsonMapping.Builder common(String options) {
    return ProtobufJsonMapping.of(VolumeSpec.getDefaultInstance())
        .inline("annotations", CommonJsonMappings.ANNOTATIONS)
        .inline(
            "driver",
            ProtobufJsonMapping.of(Driver.getDefaultInstance())
                .always("Driver", "name")
                .always(options, "options")
                .build());
  }

  public static Volume read(JsonNode response) {
    return VOLUME.readResponse(Volume.class, response);
  }

  /** Returns the body of {@code PUT /volumes/{name}}. */
  public static JsonNode update(VolumeSpec spec) {
    return JsonNodeFactory.instance.objectNode().set("Spec", CLUSTER_SPEC.write(spec));
  }
}
