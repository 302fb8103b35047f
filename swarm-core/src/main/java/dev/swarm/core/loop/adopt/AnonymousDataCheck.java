package dev.swarm.core.loop.adopt;

import dev.swarm.core.loop.adopt.AdoptionReport.Finding;
import dev.swarm.core.model.AnonymousData;
import dev.swarm.core.model.spec.AnonymousVolumePolicy;
import dev.swarm.core.model.spec.KeptMounts;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds the data that stopping a node's Docker Engine would delete. As after the adoption, only a
 * single replica's anonymous volumes count as data.
 *
 * @param program the client of the swarm's present managers
 */
public record AnonymousDataCheck(String nodeId, String nodeName, String program) {
  private static final String CODE = "anonymous-volume";
  private static final String STOPPING = "stopping Docker Engine on ";
  private static final int SHORT_ID_CHARS = 12;

  /** Returns what prevents the node's conversion. */
  List<Finding> blockers(List<AnonymousData> written, List<Service> services) {
    List<ServiceSpec> specs = services.stream().map(Service::getSpec).toList();
    List<Finding> found = new ArrayList<>();
    for (AnonymousData data : written) {
      if (specs.stream().anyMatch(spec -> mountsByName(spec, data))) {
        found.add(formerContainer(data));
      } else if (specs.stream().anyMatch(spec -> isSingleReplicasData(spec, data))) {
        String optOut =
            "run '%s service update --label-add %s=false %s'"
                .formatted(program, AnonymousVolumePolicy.LABEL, ShellWords.quote(data.service()));
        found.add(unnamedVolume(data, optOut));
      }
    }
    return found;
  }

  /** Returns the {@link #blockers} as messages. */
  public List<String> obstacles(List<AnonymousData> written, List<Service> services) {
    return blockers(written, services).stream().map(AnonymousDataCheck::describe).toList();
  }

  /**
   * Like {@link #blockers}, on a worker, which does not know the services' specs. A stopped
   * container counts too: a later task may mount its volume by name, or a drain may have left the
   * only copy there.
   */
  public List<String> obstacles(List<AnonymousData> written) {
    return written.stream()
        .filter(data -> !AnonymousVolumePolicy.isTemporary(data.target()))
        .map(data ->
            data.running()
                ? unnamedVolume(data, "repeat this command with --leave-volumes")
                : formerContainer(data))
        .map(AnonymousDataCheck::describe)
        .toList();
  }

  /** Whether {@link #obstacles(List)} has written this obstacle of a worker's conversion. */
  public static boolean isDataLoss(String obstacle) {
    return obstacle.contains(STOPPING);
  }

  static String describe(Finding finding) {
    return "%s: %s. %s".formatted(finding.subject(), finding.message(), finding.remedy());
  }

  private static boolean mountsByName(ServiceSpec spec, AnonymousData data) {
    return spec.getTask().getContainer().getMountsList().stream()
        .anyMatch(mount -> mount.getSource().equals(data.volume()));
  }

  private static boolean isSingleReplicasData(ServiceSpec spec, AnonymousData data) {
    return isInUse(data)
        && spec.getAnnotations().getName().equals(data.service())
        && AnonymousVolumePolicy.appliesTo(spec)
        && spec.getReplicated().getReplicas() == 1
        && KeptMounts.isAnonymousAt(spec.getTask(), data.target());
  }

  private static boolean isInUse(AnonymousData data) {
    return data.running() && !AnonymousVolumePolicy.isTemporary(data.target());
  }

  /** The first command keeps the volume even if the update removes the old container. */
  private Finding unnamedVolume(AnonymousData data, String optOut) {
    String mount = "type=volume,source=%s,target=%s".formatted(data.volume(), data.target());
    return new Finding(
        CODE,
        "service " + data.service(),
        STOPPING
            + "%s would delete the data in its anonymous volume at %s"
                .formatted(nodeName, data.target()),
        ("To keep the data, run 'docker create --name keep-%1$s --volumes-from %1$s %2$s true' on"
                + " that node, then '%3$s service update --mount-add %4$s --constraint-add"
                + " node.id==%5$s %6$s' on a manager, and then 'docker rm %1$s keep-%1$s' on the"
                + " node. To lose the data, %7$s.")
            .formatted(
                shortId(data.container()),
                shortId(data.image()),
                program,
                ShellWords.quote(mount),
                ShellWords.quote(nodeId),
                ShellWords.quote(data.service()),
                optOut));
  }

  /** The engine deletes the volume with the container that created it, whatever else mounts it. */
  private Finding formerContainer(AnonymousData data) {
    return new Finding(
        CODE,
        "service " + data.service(),
        STOPPING
            + "%s would delete volume %s with the container that created it"
                .formatted(nodeName, data.volume()),
        "When that container has stopped, run 'docker rm %s' on the node, which keeps the volume."
            .formatted(shortId(data.container())));
  }

  private static String shortId(String id) {
    String digits = id.substring(id.indexOf(':') + 1);
    return ShellWords.quote(digits.substring(0, Math.min(digits.length(), SHORT_ID_CHARS)));
  }
}
