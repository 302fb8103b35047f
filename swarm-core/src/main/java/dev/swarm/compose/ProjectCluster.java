package dev.swarm.compose;

import dev.swarm.core.model.Node;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackPlan;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/** The requests that {@link ProjectDeploy} sends for one stack, from the CLI or the Java client. */
public interface ProjectCluster {
  List<Node> nodes();

  /** Returns the specs of the stack's services. */
  List<ServiceSpec> services();

  /** Lists all volumes, and the containers of the Docker Compose project with the stack's name. */
  ListVolumesResponse volumes() throws IOException;

  StackPlan plan(DeployRequest request) throws IOException;

  /**
   * Pushes an image of the client's engine under a name, and returns its reference in the swarm.
   */
  String push(String name, String localImage) throws IOException;

  /** Whether the user may import volumes. */
  boolean mayImport() throws IOException;

  void importVolume(String name, String node, InputStream archive) throws IOException;

  /** Shows a line of progress. */
  void report(String line);
}
