package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import dev.swarm.v1.ComposeContainer;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.HostPathUse;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.MoveVolumeRequest;
import dev.swarm.v1.NodeChoice;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.RemoveVolumeResponse;
import dev.swarm.v1.ResolveVolumeRequest;
import dev.swarm.v1.ResolveVolumeResponse;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeMove;

/** JSON mappings for the routes under {@code /swarm/volumes}. */
public final class VolumeJsonMappings {
  public static final ProtobufJsonMapping MOVE_REQUEST =
      ProtobufJsonMapping.of(MoveVolumeRequest.getDefaultInstance())
          .field("Destination", "destination")
          .build();

  public static final ProtobufJsonMapping MOVE =
      ProtobufJsonMapping.of(VolumeMove.getDefaultInstance())
          .always("ID", "id")
          .always("Name", "name")
          .always("SourceNodeID", "source_node_id")
          .always("SourceNodeName", "source_node_name")
          .always("DestinationNodeID", "destination_node_id")
          .always("DestinationNodeName", "destination_node_name")
          .always("State", "state")
          .always("Ended", "ended")
          .always("Message", "message")
          .always("SentBytes", "sent_bytes")
          .always("TotalBytes", "total_bytes")
          .field("StartedAt", "started_at")
          .build();

  public static final ProtobufJsonMapping COPY =
      ProtobufJsonMapping.of(VolumeCopy.getDefaultInstance())
          .always("Name", "name")
          .always("NodeID", "node_id")
          .always("NodeName", "node_name")
          .always("State", "state")
          .always("Driver", "driver")
          .always("Services", "services")
          .always("InUse", "in_use")
          .member(new MeasuredSize())
          .field("Kind", "kind")
          .field("DataLeftOn", "data_left_on")
          .field("ConflictsWith", "conflicts_with")
          .field("UniqueWrites", "unique_writes")
          .field("OtherOwner", "other_owner")
          .field("Move", "move", MOVE)
          .field("Notes", "notes")
          .field("Actions", "actions")
          .build();

  private static final ProtobufJsonMapping CHOICE =
      ProtobufJsonMapping.conventional(NodeChoice.getDefaultInstance());

  private static final ProtobufJsonMapping HOST_PATH =
      ProtobufJsonMapping.of(HostPathState.getDefaultInstance())
          .always("Path", "path")
          .always(
              "Uses", "uses", ProtobufJsonMapping.conventional(HostPathUse.getDefaultInstance()))
          .build();

  public static final ProtobufJsonMapping LIST =
      ProtobufJsonMapping.of(ListVolumesResponse.getDefaultInstance())
          .always("Volumes", "copies", COPY)
          .always("Warnings", "warnings")
          .field(
              "ComposeContainers",
              "compose_containers",
              ProtobufJsonMapping.conventional(ComposeContainer.getDefaultInstance()))
          .field(
              "Project",
              "project",
              ProtobufJsonMapping.conventional(
                  ProjectState.getDefaultInstance(), CommonJsonMappings.PLATFORM))
          .field("Machines", "machines")
          .field("HostPaths", "host_paths", HOST_PATH)
          .field("HoldsNames", "holds_names")
          .field("Now", "now")
          .field("Destinations", "destinations", CHOICE)
          .field("Resolutions", "resolutions", CHOICE)
          .build();

  public static final ProtobufJsonMapping REMOVED =
      ProtobufJsonMapping.of(RemoveVolumeResponse.getDefaultInstance())
          .always("NodeName", "node_name")
          .build();

  public static final ProtobufJsonMapping RESOLVE_REQUEST =
      ProtobufJsonMapping.of(ResolveVolumeRequest.getDefaultInstance())
          .field("KeepNode", "keep_node")
          .build();

  public static final ProtobufJsonMapping RESOLVED =
      ProtobufJsonMapping.of(ResolveVolumeResponse.getDefaultInstance())
          .always("Message", "message")
          .build();

  private VolumeJsonMappings() {}

  /** Parses the response of {@code GET /swarm/volumes}. */
  public static ListVolumesResponse readList(JsonNode response) {
    return LIST.readResponse(ListVolumesResponse.class, response);
  }

  /** A measured size of 0 differs from an unknown size. */
  private record MeasuredSize() implements ProtobufJsonMapping.FieldRule {
    private static final String KEY = "SizeBytes";

    @Override
    public void read(JsonValueWithPath.Members in, Message.Builder into) {
      in.get(KEY).ifPresent(size -> ((VolumeCopy.Builder) into).setSizeBytes(size.node().asLong()));
    }

    @Override
    public void write(Message from, ObjectNode out) {
      if (from instanceof VolumeCopy copy && copy.hasSizeBytes()) {
        out.put(KEY, copy.getSizeBytes());
      }
    }
  }
}
