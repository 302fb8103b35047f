package dev.swarm.compose.mount;

import com.google.protobuf.ByteString;
import dev.swarm.compose.local.LocalCommands;
import dev.swarm.core.model.Node;
import dev.swarm.host.SystemRandom;
import dev.swarm.host.image.ImageSource;
import dev.swarm.host.registry.ImageLookups;
import dev.swarm.host.registry.JsonParser;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ListVolumesResponse;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.SyncVolumeRequest;
import dev.swarm.v1.UpdateProjectRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** The requests that {@code ProjectDeploy} sends for one stack, from the CLI or the Java client. */
public interface ProjectCluster {
  List<Node> nodes();

  /** Returns the specs of the stack's services. */
  List<ServiceSpec> services();

  /** Lists all volumes, and the containers of the Docker Compose project with the stack's name. */
  ListVolumesResponse volumes() throws IOException;

  StackPlan plan(DeployRequest request) throws IOException;

  /**
   * Pushes an image of the client's engine under a name, and returns its reference in the swarm.
   * Called concurrently.
   */
  String push(String name, ImageSource image) throws IOException;

  /** Returns the parser for the output of {@code docker}. */
  JsonParser json();

  /** Returns the source of the random parts in the names of anonymous volumes. */
  default RandomGenerator random() {
    return SystemRandom.create();
  }

  /** Sends the data of a sync, and returns the node's result. */
  ByteString sync(SyncVolumeRequest request, InputStream data) throws IOException;

  /** Changes the state that {@link #volumes} returns. */
  void updateProject(UpdateProjectRequest request) throws IOException;

  /** Runs the client's {@code docker}, and returns its output. */
  default String docker(List<String> arguments) throws IOException {
    return LocalCommands.output(arguments);
  }

  /** Returns lookups with the user's registry login, which the deploy was not told to store. */
  default Optional<ImageLookups> userLogin() {
    return Optional.empty();
  }

  /**
   * Asks a question, and returns whether the user agrees. Returns empty if no user can be asked.
   */
  default Optional<Boolean> ask(String question) throws IOException {
    return Optional.empty();
  }

  /** Shows a line of progress. */
  void report(String line);

  /** Shows a warning. Called concurrently. */
  default void warn(String line) {
    reportBuild(line);
  }

  /** Shows a line of a build's output. Called concurrently. */
  default void reportBuild(String line) {
    report(line);
  }
}
