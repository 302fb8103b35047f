package dev.swarm.compose.takeover;

import dev.swarm.compose.local.VolumeSync;
import dev.swarm.compose.mount.LocalBinds;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.wire.ReplacedVolume;
import dev.swarm.host.tar.TarEncoder;
import dev.swarm.v1.HandOverVolumeRequest;
import dev.swarm.v1.SentFiles;
import dev.swarm.v1.VolumeCopy;
import dev.swarm.v1.VolumeReference;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Creates, renames and removes volumes on one node, without copying their files. */
record TakeoverVolumes(TakeoverCluster cluster, String nodeId) {
  /**
   * Renames the volumes of sources that now stay in place, so that no later command takes their
   * files for the current ones. Returns a line about each.
   */
  static List<String> retire(TakeoverCluster cluster, LocalBinds local) throws IOException {
    List<String> volumes =
        Stream.concat(
                local.volumes().keySet().stream().map(local::volumeName),
                local.formerVolumes().entrySet().stream()
                    .filter(each -> local.staysInPlace(each.getKey()))
                    .map(Map.Entry::getValue))
            .toList();
    List<String> lines = new ArrayList<>();
    List<VolumeCopy> copies = volumes.isEmpty() ? List.of() : cluster.volumes().getCopiesList();
    Set<String> taken =
        copies.stream().map(VolumeCopy::getName).collect(Collectors.toCollection(HashSet::new));
    for (VolumeCopy copy : copies) {
      if (!volumes.contains(copy.getName())) {
        continue;
      }
      String name =
          IntStream.iterate(1, number -> number + 1)
              .mapToObj(number -> ReplacedVolume.name(copy.getName(), number))
              .filter(free -> !taken.contains(free))
              .findFirst()
              .orElseThrow();
      taken.add(name);
      TakeoverVolumes node = new TakeoverVolumes(cluster, copy.getNodeId());
      try {
        node.create(name);
        node.handOver(copy.getName(), name);
        node.remove(copy.getName());
        lines.add(
            "Volume %s on %s is no longer used, and is kept as %s."
                .formatted(copy.getName(), copy.getNodeName(), name));
      } catch (IOException | RuntimeException e) {
        lines.add(
            "Volume %s on %s is obsolete, but cannot be renamed: %s. Remove it with 'swarm volume rm'."
                .formatted(copy.getName(), copy.getNodeName(), Reason.of(e)));
      }
    }
    return lines;
  }

  void create(String volume) throws IOException {
    new VolumeSync(cluster::sync, volume)
        .create(nodeId, SentFiles.getDefaultInstance(), out -> new TarEncoder(out, false).finish());
  }

  void handOver(String volume, String receiver) throws IOException {
    cluster.handOver(
        HandOverVolumeRequest.newBuilder()
            .setVolume(reference(volume))
            .setReceiver(receiver)
            .build());
  }

  void remove(String volume) throws IOException {
    cluster.removeVolume(reference(volume));
  }

  private VolumeReference reference(String volume) {
    return VolumeReference.newBuilder().setName(volume).setNode(nodeId).build();
  }
}
