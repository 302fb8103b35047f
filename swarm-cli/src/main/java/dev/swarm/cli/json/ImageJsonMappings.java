package dev.swarm.cli.json;

import dev.swarm.v1.ImageReport;
import dev.swarm.v1.NodeImage;

/** JSON mappings for the routes under {@code /swarm/images}. */
public final class ImageJsonMappings {
  private static final ProtobufJsonMapping IMAGE =
      ProtobufJsonMapping.of(NodeImage.getDefaultInstance())
          .always("ID", "id")
          .always("Names", "names")
          .always("NodeID", "node_id")
          .always("NodeName", "node_name")
          .always("SizeBytes", "size_bytes")
          .always("Pulled", "pulled")
          .always("InUse", "in_use")
          .field("LastUsedAt", "last_used_at")
          .always("KeptFor", "kept_for")
          .build();

  public static final ProtobufJsonMapping REPORT =
      ProtobufJsonMapping.of(ImageReport.getDefaultInstance())
          .always("Images", "images", IMAGE)
          .always("Warnings", "warnings")
          .build();

  private ImageJsonMappings() {}
}
