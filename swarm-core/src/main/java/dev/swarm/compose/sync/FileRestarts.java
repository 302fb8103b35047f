package dev.swarm.compose.sync;

import docker.swarmkit.v1.ServiceSpec;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Finds the services that must restart to read the files that are sent to their volumes.
 *
 * <p>A volume's revision rises with each change that needs a restart, and a label of the service
 * stores the revision that it was deployed with. If {@code up web} sends a file that {@code worker}
 * mounts too, the next deploy of {@code worker} sees the difference and restarts it.
 */
public final class FileRestarts {
  /** The label's key is this prefix and the volume's name. A missing label means revision 0. */
  public static final String LABEL_PREFIX = "swarm.compose.revision.";

  private final Map<String, Map<String, String>> labels = new HashMap<>();
  private final Set<String> services = new HashSet<>();

  public void plan(
      List<SourceVolume> volumes,
      Function<SourceVolume, List<ServiceSpec>> users,
      Map<String, ServiceSpec> deployed) {
    for (SourceVolume volume : volumes) {
      String label = LABEL_PREFIX + volume.name();
      for (ServiceSpec user : users.apply(volume)) {
        String name = user.getAnnotations().getName();
        String before =
            deployed.getOrDefault(name, user).getAnnotations().getLabelsOrDefault(label, "0");
        String after = volume.revision().map(Object::toString).orElse(before);
        if (volume.needsRestart() || !after.equals(before)) {
          services.add(name);
        }
        if (!after.equals("0")) {
          labels.computeIfAbsent(name, _ -> new TreeMap<>()).put(label, after);
        }
      }
    }
  }

  /** Returns the full names of the services to restart. */
  public Set<String> services() {
    return services;
  }

  public Map<String, String> labels(String service) {
    return labels.getOrDefault(service, Map.of());
  }
}
