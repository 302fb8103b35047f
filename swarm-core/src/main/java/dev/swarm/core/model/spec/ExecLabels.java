package dev.swarm.core.model.spec;

import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.PluginDescription;

/** The service labels with which an exec session finds and joins the tasks of a Compose project. */
public final class ExecLabels {
  /** Has the service's {@code container_name}. A container label would restart the tasks. */
  public static final String CONTAINER_NAME = "swarm.compose.container-name";

  /**
   * On a job whose container starts only after a client has attached to it. The value is the
   * terminal's initial size, such as {@code 24x80}, empty, or {@link #LATE}.
   */
  public static final String ATTACH = "swarm.compose.attach";

  /** The container starts without its client, which attaches once it has input. */
  public static final String LATE = "late";

  /** Advertised by nodes whose containers honor {@link #ATTACH} and the options of an exec. */
  public static final PluginDescription PLUGIN =
      PluginDescription.newBuilder().setType("Exec").setName("attach").build();

  private ExecLabels() {}

  public static boolean awaitsClient(Annotations service) {
    return service.containsLabels(ATTACH);
  }

  public static boolean attachesLate(Annotations service) {
    return service.getLabelsOrDefault(ATTACH, "").equals(LATE);
  }

  public static boolean isSupportedBy(EngineDescription engine) {
    return engine.getPluginsList().contains(PLUGIN);
  }
}
