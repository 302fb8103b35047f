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
 * Finds the services that must restart to read sent files. A label has the volume's revision that a
 * service was deployed with, so a restart stays due if the command that sent the files omitted it.
 */
public final class FileRestarts {
  /** The volume's name follows. A missing label means revision 0. */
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
