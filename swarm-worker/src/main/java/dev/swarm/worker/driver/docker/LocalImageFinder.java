package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Looks up Docker Engine's local images. Calls block and throw if it is unavailable. */
record LocalImageFinder(EngineApi api) {
  boolean has(String image) {
    return api.find("/images/" + image + "/json").isPresent();
  }

  /**
   * Returns a reference to a local image with this manifest digest. The engine finds a digest only
   * under the repository from which it was pulled, not under a mirror's name.
   */
  Optional<String> withDigest(String digest) {
    return api.find("/images/json").map(images -> byDigest(images).get(digest));
  }

  /** Returns a reference to each image of the engine's list, by manifest digest. */
  static Map<String, String> byDigest(JsonNode images) {
    Map<String, String> references = new HashMap<>();
    for (JsonNode image : images) {
      for (JsonNode each : image.path("RepoDigests")) {
        String reference = each.asText();
        references.putIfAbsent(reference.substring(reference.indexOf('@') + 1), reference);
      }
      // The containerd image store uses the manifest digest as the id.
      String id = image.path("Id").asText();
      references.putIfAbsent(id, id);
    }
    return references;
  }
}
