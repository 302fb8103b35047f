package dev.swarm.core.operation.image;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.StoredImages;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * What the managers that answer have stored of the pushed images.
 *
 * @param byManager includes the manager that asked
 */
public record ImageCopies(Map<NodeId, StoredImages> byManager) {
  public static final ImageCopies NONE = new ImageCopies(Map.of());

  /** Returns, by digest, how many managers have each image. */
  public Map<String, Integer> counts() {
    return byManager.values().stream()
        .flatMap(own -> own.getDigestsList().stream())
        .collect(Collectors.toMap(digest -> digest, _ -> 1, Integer::sum));
  }

  public List<PushedImage> lost(Snapshot state) {
    Set<String> stored = counts().keySet();
    return byManager.isEmpty()
        ? List.of()
        : PushControl.all(state).filter(image -> !stored.contains(image.digest())).toList();
  }

  /**
   * Returns the managers that must copy an image before {@code leaving} is demoted. An image needs
   * a majority of the others or, if they lack the space, at least one copy.
   */
  public List<NodeId> awaitedBy(NodeId leaving) {
    Set<NodeId> awaited = new TreeSet<>();
    Map<String, Integer> counts = counts();
    int others = byManager.size() - 1;
    for (String digest :
        byManager.getOrDefault(leaving, StoredImages.getDefaultInstance()).getDigestsList()) {
      int copies = counts.getOrDefault(digest, 0) - 1;
      byManager.forEach((manager, own) -> {
        if (copies <= others / 2
            && !own.getDigestsList().contains(digest)
            && (copies == 0 || own.getSpaceRefusal().isEmpty())) {
          awaited.add(manager);
        }
      });
    }
    return List.copyOf(awaited);
  }
}
