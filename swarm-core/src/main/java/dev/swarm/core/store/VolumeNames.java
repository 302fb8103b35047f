package dev.swarm.core.store;

import dev.swarm.core.base.template.TaskContext;
import dev.swarm.core.base.template.TemplateError;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Slot;
import dev.swarm.core.model.TaskTemplate;
import dev.swarm.core.model.spec.Storage;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Resolves the names of the volumes that a replica mounts, such as {@code data-{{.Task.Slot}}}. */
public final class VolumeNames {
  private static final Platform ANY_PLATFORM =
      Platform.newBuilder()
          .setArchitecture("{{.Node.Platform.Architecture}}")
          .setOs("{{.Node.Platform.OS}}")
          .build();

  private VolumeNames() {}

  /** Returns the mounts that write a node-local volume, as far as the spec shows. */
  public static List<Mount> written(TaskTemplate template) {
    List<Mount> mounts = template.spec().getContainer().getMountsList();
    return mounts.isEmpty()
        ? List.of()
        : mounts.stream().filter(mount -> Storage.of(mount) == Storage.LOCAL).toList();
  }

  /** Returns the mounts that read or write a node-local volume, as far as the spec shows. */
  public static List<Mount> local(TaskTemplate template) {
    List<Mount> mounts = template.spec().getContainer().getMountsList();
    return mounts.isEmpty() ? List.of() : mounts.stream().filter(Storage::isLocal).toList();
  }

  /**
   * Returns the names of all named volumes of the replica on the node, including read-only ones.
   */
  public static List<String> mounted(TaskTemplate template, Slot slot, @Nullable Node node) {
    return template.spec().getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.VOLUME && !mount.getSource().isEmpty())
        .map(mount -> of(mount, template, slot, node))
        .toList();
  }

  /** Returns the volume's name on {@code node}. Without a node, the node's templates remain. */
  public static String of(Mount mount, TaskTemplate template, Slot slot, @Nullable Node node) {
    String source = mount.getSource();
    if (!source.contains("{{")) {
      return source;
    }
    Task task =
        Task.newBuilder()
            .setServiceId(template.serviceId().value())
            .setServiceAnnotations(template.service())
            .setSlot(template.slotNumber(slot))
            .setNodeId(node == null ? "{{.Node.ID}}" : node.id().value())
            .build();
    TaskContext context =
        node == null
            ? TaskContext.of(task, "{{.Node.Hostname}}", ANY_PLATFORM)
            : TaskContext.of(task, node.hostname(), node.description().getPlatform());
    try {
      return context.expand(source, TaskContext.withJoin(Map.of()));
    } catch (TemplateError e) {
      return source; // the node rejects such a task, so it writes nothing
    }
  }

  /** Whether a replica of the service may write the volume. A template may give any name. */
  public static boolean mayWrite(Service service, String name) {
    return written(service.template()).stream()
        .map(Mount::getSource)
        .anyMatch(source ->
            source.contains("{{")
                ? name.startsWith(source.substring(0, source.indexOf("{{")))
                : name.equals(source));
  }
}
