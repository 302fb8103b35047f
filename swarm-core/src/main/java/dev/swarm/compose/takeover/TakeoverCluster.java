package dev.swarm.compose.takeover;

import dev.swarm.compose.mount.ProjectCluster;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.GetBlobRequest;
import dev.swarm.v1.HandOverVolumeRequest;
import dev.swarm.v1.VolumeReference;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.OutputStream;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** The additional requests that move a project between Docker Compose and the swarm. */
public interface TakeoverCluster extends ProjectCluster {
  DeployResponse deploy(DeployRequest request) throws IOException;

  DeployStatus status(String deployId) throws IOException;

  record Overlay(String id, boolean attachable) {}

  /** Returns the swarm's overlay networks, by name. */
  Map<String, Overlay> overlayNetworks() throws IOException;

  /** Returns the services of all stacks. */
  List<ServiceSpec> allServices() throws IOException;

  /** Returns the tasks of the stack's services. */
  List<Task> tasks() throws IOException;

  /**
   * Stops the services with these full names like {@code compose stop}, and waits for their tasks.
   */
  void stop(List<String> services) throws IOException;

  /** Edits the spec of the service with this full name, and does not wait. */
  void edit(String service, Consumer<ServiceSpec.Builder> edit) throws IOException;

  /** Removes the stack, and waits until its tasks have stopped. */
  void removeStack() throws IOException;

  void handOver(HandOverVolumeRequest request) throws IOException;

  void removeVolume(VolumeReference volume) throws IOException;

  /** Writes a volume as a tar archive, and throws if the archive is incomplete. */
  void export(String volume, OutputStream out) throws IOException;

  /** Writes a pushed image's blob. The caller must check that it is complete. */
  void exportBlob(GetBlobRequest request, OutputStream out) throws IOException;

  /** Waits for a moment between two polls. */
  void pause() throws IOException;
}
