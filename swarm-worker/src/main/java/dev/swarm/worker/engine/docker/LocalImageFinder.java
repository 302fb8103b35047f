package dev.swarm.worker.engine.docker;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Optional;
import java.util.function.Predicate;

/** Looks up Docker Engine's local images. Calls block and throw if it is unavailable. */
record LocalImageFinder(EngineApi api) {
  boolean has(String image) {
    return api.find("/images/" + image + "/json").isPresent();
  }

  /**
   * Returns a reference to a local image with a matching manifest digest. The engine finds a digest
   * only under the repository from which it was pulled, not under a mirror's name.
   */
  Optional<String> withDigest(Predicate<String> wanted) {
    for (JsonNode image : api.find("/images/json").orElseGet(EngineApi.JSON::missingNode)) {
      for (JsonNode reference : image.path("RepoDigests")) {
        if (wanted.test(reference.asText().substring(reference.asText().indexOf('@') + 1))) {
          return Optional.of(reference.asText());
        }
      }
      // The containerd image store uses the manifest digest as the id.
      String id = image.path("Id").asText();
      if (wanted.test(id)) {
        return Optional.of(id);
      }
    }
    return Optional.empty();
  }
}
