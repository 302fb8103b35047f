package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.regex.Pattern;

/** Says which anonymous volumes may outlast their task. Managers and nodes apply the same rules. */
public final class AnonymousVolumePolicy {
  /** The service label. With {@code false}, each task gets new anonymous volumes, as in Docker. */
  public static final String LABEL = "dev.swarm.keep-anonymous-volumes";

  public static final String REFUSAL = "the label " + LABEL + " must be true or false";

  private static final Pattern NAME = Pattern.compile("[0-9a-f]{64}");

  private static final List<String> TEMPORARY =
      List.of("/tmp", "/var/tmp", "/run", "/var/run", "/var/lock", "/dev/shm");

  private AnonymousVolumePolicy() {}

  public static boolean isValid(Annotations service) {
    return isOptedOut(service) || service.getLabelsOrDefault(LABEL, "true").equals("true");
  }

  public static boolean isOptedOut(Annotations service) {
    return service.getLabelsOrDefault(LABEL, "").equals("false");
  }

  /** Whether a single replica of the service keeps its volumes. A project names them instead. */
  public static boolean appliesTo(ServiceSpec service) {
    return ServiceMode.parse(service) instanceof ServiceMode.Replicated
        && service.getTask().hasContainer()
        && !ProjectLabels.isProject(service.getAnnotations())
        && !isOptedOut(service.getAnnotations());
  }

  /** Whether the name has the form that an engine gives to an anonymous volume. */
  public static boolean isGeneratedName(String volume) {
    return NAME.matcher(volume).matches();
  }

  /** Whether a volume at this path in a container is for files that end with the task. */
  public static boolean isTemporary(String target) {
    String directory = HostPathMount.normalize(target) + "/";
    return TEMPORARY.stream().anyMatch(temporary -> directory.startsWith(temporary + "/"));
  }
}
