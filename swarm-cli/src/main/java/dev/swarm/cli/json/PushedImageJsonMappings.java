package dev.swarm.cli.json;

import dev.swarm.v1.BeginPushResponse;
import dev.swarm.v1.FinishPushResponse;
import dev.swarm.v1.PushedImageInfo;
import dev.swarm.v1.PushedImageList;

/** JSON mappings for the routes of pushed images. */
public final class PushedImageJsonMappings {
  private static final ProtobufJsonMapping IMAGE =
      ProtobufJsonMapping.of(PushedImageInfo.getDefaultInstance())
          .always("Stack", "stack")
          .always("Reference", "reference")
          .always("Platform", "platform")
          .always("SizeBytes", "size_bytes")
          .field("PushedAt", "pushed_at")
          .always("Current", "current")
          .always("KeptFor", "kept_for")
          .always("Copies", "copies")
          .build();

  public static final ProtobufJsonMapping LIST =
      ProtobufJsonMapping.of(PushedImageList.getDefaultInstance())
          .always("Images", "images", IMAGE)
          .build();

  public static final ProtobufJsonMapping BEGUN =
      ProtobufJsonMapping.of(BeginPushResponse.getDefaultInstance())
          .always("ID", "push_id")
          .always("Layers", "layers")
          .always("Missing", "missing")
          .build();

  public static final ProtobufJsonMapping FINISHED =
      ProtobufJsonMapping.of(FinishPushResponse.getDefaultInstance())
          .field("Image", "image", IMAGE)
          .build();

  private PushedImageJsonMappings() {}
}
