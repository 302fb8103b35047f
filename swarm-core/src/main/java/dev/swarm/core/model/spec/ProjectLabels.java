package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.ServiceSpec;

/**
 * The labels that make a service behave as under Docker Compose. They give no privileges, so they
 * avoid the prefix {@code dev.swarm}, for which a deployer needs a grant.
 */
public final class ProjectLabels {
  /** On each service of a project. */
  public static final String PROJECT = "swarm.compose.project";

  /** On a service whose tasks keep running while their health check fails. */
  public static final String KEEP_UNHEALTHY = "swarm.compose.keep-unhealthy";

  /** On a sidecar whose tasks start only once their owner's task is healthy. */
  public static final String AWAITS_HEALTHY_OWNER = "swarm.compose.awaits-healthy-owner";

  /** On an adopted service whose image was pushed; has the tag that the image stands for. */
  public static final String TAG = "swarm.compose.tag";

  /** On a service that {@code compose pull} found a newer image for. */
  public static final String PULLED = "swarm.compose.pulled";

  /** On a service; changes when {@code up} recreates its tasks although their spec is the same. */
  public static final String RECREATED = "swarm.compose.recreated";

  /** On a service that {@code compose stop} scaled to zero; has its former number of replicas. */
  public static final String STOPPED = "swarm.compose.stopped";

  /** On a service that mounts files in the project's directory; has the ID of their node. */
  public static final String NODE = "swarm.compose.node";

  /**
   * On a service that stays on its {@link #NODE}, because it uses that machine's network or
   * devices. Has the project's directory.
   */
  public static final String ON_NODE = "swarm.compose.on-node";

  /** On a service or its containers; lists the host paths that are the same on all nodes. */
  public static final String SHARED_PATHS = "swarm.compose.shared-paths";

  /** On a container; lists, between colons, the read-only host paths that a deploy has created. */
  public static final String CREATED_PATHS = "swarm.compose.created-paths";

  /** On a service from an earlier version, whose writable files stay read-only configs. */
  public static final String READ_ONLY_FILES = "swarm.compose.read-only-files";

  /** On the mount of a replica's volume that stands for an anonymous one. */
  public static final String ANONYMOUS = "swarm.compose.anonymous";

  /** The value of {@link #ANONYMOUS} if the volume takes over the data of an earlier task. */
  public static final String INHERITED = "inherited";

  /** On the mount of another service's anonymous volume, from {@code volumes_from}. */
  public static final String BORROWED = "swarm.compose.borrowed";

  /** On the mount of a single file, which is the mount's subpath. */
  public static final String FILE = "swarm.compose.file";

  /** On a volume of a one-off job or of a service update that is neither declared nor external. */
  public static final String UNDECLARED = "swarm.compose.undeclared";

  /** Advertised by nodes that mount single files, take over anonymous volumes and receive edits. */
  public static final PluginDescription PLUGIN =
      PluginDescription.newBuilder().setType("Mount").setName("project").build();

  private ProjectLabels() {}

  public static boolean isProject(Annotations service) {
    return service.containsLabels(PROJECT);
  }

  /** Whether a project's service is the job of {@code compose run}. */
  public static boolean isRun(ServiceSpec service) {
    // Only a deploy records the image as it was written.
    return service.hasReplicatedJob() && !service.getAnnotations().containsLabels(StackLabel.IMAGE);
  }

  /** Whether an update only adds {@link #PULLED}, and so must not run a job. */
  public static boolean onlyPulls(ServiceSpec before, ServiceSpec after) {
    ServiceSpec.Builder pulled = before.toBuilder();
    pulled.getAnnotationsBuilder().putLabels(PULLED, "true");
    return pulled.build().equals(after);
  }

  public static boolean isAnonymous(Mount mount) {
    return mount.getVolumeOptions().containsLabels(ANONYMOUS);
  }

  public static boolean isBorrowed(Mount mount) {
    return mount.getVolumeOptions().containsLabels(BORROWED);
  }

  public static boolean inherits(Mount mount) {
    return mount.getVolumeOptions().getLabelsOrDefault(ANONYMOUS, "").equals(INHERITED);
  }

  public static boolean isFile(Mount mount) {
    return mount.getVolumeOptions().containsLabels(FILE);
  }
}
