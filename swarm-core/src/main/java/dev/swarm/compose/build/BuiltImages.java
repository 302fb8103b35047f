package dev.swarm.compose.build;

import dev.swarm.host.image.InspectedImage;
import dev.swarm.host.registry.JsonParser;
import java.io.IOException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;

/**
 * The images that one command has built. Their tags are shared with concurrent commands, such as
 * the deploy of another checkout, so the command identifies its images by ID. Thread-safe.
 */
public final class BuiltImages {
  private final Map<String, String> idsByTag = new ConcurrentHashMap<>();

  public void record(List<String> tags, String id) {
    tags.forEach(tag -> idsByTag.put(tag, id));
  }

  /**
   * Describes the image that each tag named when it was built, or else the one that it names now.
   */
  public List<InspectedImage> inspect(List<String> tags, JsonParser json) throws IOException {
    List<InspectedImage> tagged = InspectedImage.all(tags, json);
    return IntStream.range(0, tags.size())
        .mapToObj(i -> preferBuilt(tags.get(i), tagged.get(i), json))
        .toList();
  }

  /**
   * Fails if a base image's tag no longer points to the image that this command has built. A
   * Dockerfile can refer to its base only by a tag, so this can be detected but not prevented.
   */
  public void requireUnmoved(Collection<String> bases, JsonParser json) throws IOException {
    List<String> tags = bases.stream().filter(idsByTag::containsKey).distinct().toList();
    if (tags.isEmpty()) {
      return;
    }
    List<InspectedImage> tagged = InspectedImage.all(tags, json);
    for (int i = 0; i < tags.size(); i++) {
      if (!preferBuilt(tags.get(i), tagged.get(i), json).hasContentOf(tagged.get(i))) {
        throw new IOException(
            "another command replaced the base image %s during the build; repeat this command after the other has ended"
                .formatted(tags.get(i)));
      }
    }
  }

  private InspectedImage preferBuilt(String tag, InspectedImage tagged, JsonParser json) {
    String id = idsByTag.get(tag);
    if (id == null || id.equals(tagged.id())) {
      return tagged;
    }
    try {
      return InspectedImage.all(List.of(id), json).getFirst();
    } catch (IOException e) {
      return tagged; // a builder outside the engine can report an ID that the engine does not know
    }
  }
}
