package dev.swarm.node.client;

import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.project.ProjectOutline;
import dev.swarm.compose.project.ProjectStart;
import dev.swarm.compose.project.ProjectStops;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.ProjectDirectory;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.TaskMovesGrpc;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.worker.api.ConflictException;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Creates, stops and starts a Compose project's services, like the {@code swarm compose} commands
 * of those names. Each method affects the services that are selected in a file from {@link
 * ComposeFile#project}, which by default include their dependencies. {@link Stacks} deploys and
 * removes projects.
 */
@PublicApi
public final class Projects {
  private final SwarmClient client;
  private final RetryingManagerConnection connection;

  Projects(SwarmClient client, RetryingManagerConnection connection) {
    this.client = client;
    this.connection = connection;
  }

  /** Deploys the new and changed services as stopped services. */
  public StackDeploy create(ComposeFile project, DeployOptions options) throws IOException {
    Arguments.notNull("project", project, "options", options);
    ClientProjectCluster cluster = cluster(project);
    ProjectDeploy deploy = options.projectDeploy(project, cluster).orElseThrow();
    if (deploy.adopts()) {
      throw new IllegalArgumentException(
          "cannot adopt a project without starting it: call Stacks.deploy");
    }
    new DeployCalls(connection).requireKeepsData(deploy);
    DeployResponse.Builder response =
        DeployResponse.newBuilder().addAllWarnings(project.warnings());
    DeployRequest request =
        ProjectStops.withoutStart(deploy.prepare(), deploy.plan(), true, response::addWarnings);
    response.addAllWarnings(deploy.mountNotes()).addAllWarnings(deploy.warnings());
    return new StackDeploy(connection, response.mergeFrom(cluster.deploy(request)).build());
  }

  /** Stops each service before its dependencies, and waits for its tasks to end. Jobs continue. */
  public void stop(ComposeFile project) {
    Arguments.notNull("project", project);
    ClientProjectCluster cluster = cluster(project);
    List<String> services =
        deployed(project, new ProjectOutline(project.contents()).list("services")).stream()
            .filter(service -> ProjectStops.canStop(service.getSpec()))
            .map(Projects::name)
            .toList();
    ProjectStops.stages(project.contents(), services, project.contents().namespace()::descope)
        .reversed()
        .forEach(cluster::stop);
  }

  /**
   * Starts the stopped or exited services with their edited files, each after its dependencies.
   *
   * @param options only {@link DeployOptions#send} and {@link DeployOptions#skip} apply
   * @param timeout limits the wait for each service
   * @throws RolloutFailedException if a service fails; later services then stay as they are
   */
  public void start(ComposeFile project, DeployOptions options, Duration timeout)
      throws IOException {
    startStages(project, options, timeout, false);
  }

  /**
   * Like {@link #start}, and also replaces the running tasks. Unless the file was read without
   * dependencies, that includes the dependents with {@code restart: true}.
   */
  public void restart(ComposeFile project, DeployOptions options, Duration timeout)
      throws IOException {
    startStages(project, options, timeout, true);
  }

  /**
   * Forgets a removed project's image digests, and where its directories are, like {@code down
   * --forget}.
   *
   * @throws dev.swarm.worker.api.InvalidRequestException if the project still has services
   */
  public void forget(String name) {
    Arguments.notNull("name", name);
    new ClientProjectCluster(client, connection, name)
        .updateProject(
            UpdateProjectRequest.newBuilder()
                .setStack(name)
                .setDirectory(ProjectDirectory.getDefaultInstance())
                .setForgetImages(true)
                .setForgetPaths(true)
                .build());
  }

  private void startStages(
      ComposeFile project, DeployOptions options, Duration timeout, boolean restart)
      throws IOException {
    Arguments.notNull("project", project, "options", options, "timeout", timeout);
    ClientProjectCluster cluster = cluster(project);
    ProjectOutline outline = new ProjectOutline(project.contents());
    var _ =
        new ProjectStart<>(new Requests(cluster, timeout), restart)
            .run(
                project.contents(),
                deployed(project, restart ? outline.restarted() : outline.list("services")),
                options.projectOptions(),
                cluster);
  }

  private final class Requests implements ProjectStart.Services<Rollout> {
    private final ClientProjectCluster cluster;
    private final Duration timeout;

    Requests(ClientProjectCluster cluster, Duration timeout) {
      this.cluster = cluster;
      this.timeout = timeout;
    }

    @Override
    public ApplyDataResponse apply(ApplyDataRequest request) {
      return new RevisionCalls(connection).apply(request.toBuilder());
    }

    @Override
    public List<Task> tasks(List<Service> services) {
      return cluster.tasks();
    }

    @Override
    public Rollout update(Service service, Predicate<ServiceSpec.Builder> edit) {
      return client
          .services()
          .update(
              service.getId(),
              builder ->
                  builder.spec(spec -> {
                    if (!edit.test(spec)) {
                      throw new ConflictException(
                          "cannot start %s: another client has changed the service; try again"
                              .formatted(name(service)),
                          null);
                    }
                  }));
    }

    @Override
    public Optional<Rollout> startExited(Service service) {
      var request =
          RestartServiceRequest.newBuilder().setServiceId(service.getId()).setExited(true).build();
      return connection
                  .callService(TaskMovesGrpc::newBlockingStub, stub -> stub.restartService(request))
                  .getMovesCount()
              > 0
          ? Optional.of(unchanged(service))
          : Optional.empty();
    }

    @Override
    public Rollout unchanged(Service service) {
      return new Rollout(connection, service);
    }

    @Override
    public boolean await(List<Rollout> changes) {
      changes.forEach(rollout -> rollout.awaitConverged(timeout));
      return true;
    }

    @Override
    public void awaitStarted(List<Rollout> changes) {
      changes.forEach(rollout -> rollout.awaitStarted(timeout));
    }

    @Override
    public int awaitFirst(List<Rollout> changes) {
      return Rollout.awaitFirst(changes, timeout);
    }
  }

  /** Returns the deployed services with these short names. */
  private List<Service> deployed(ComposeFile project, Collection<String> names) {
    StackNamespace stack = project.contents().namespace(cluster(project).stack());
    List<Service> all = client.services().list(Map.of(StackNamespace.LABEL, stack.name()));
    if (all.isEmpty()) {
      throw new NotFoundException("nothing found in stack: " + stack.name(), null);
    }
    return all.stream().filter(service -> names.contains(stack.descope(name(service)))).toList();
  }

  private ClientProjectCluster cluster(ComposeFile project) {
    String stack =
        project
            .projectName()
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "the files were read as a stack; read them with ComposeFile.project"));
    return new ClientProjectCluster(client, connection, stack);
  }

  private static String name(Service service) {
    return service.getSpec().getAnnotations().getName();
  }
}
