package dev.swarm.node.client;

import dev.swarm.compose.ComposeFile;
import dev.swarm.compose.project.ProjectDeploy;
import dev.swarm.compose.takeover.ProjectAdoption;
import dev.swarm.compose.takeover.ProjectEjection;
import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.api.StackSource;
import dev.swarm.core.model.WireMarker;
import dev.swarm.core.model.spec.HiddenValues;
import dev.swarm.core.model.spec.SystemService;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.progress.NodeProgress;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployResponse;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.ListRevisionsRequest;
import dev.swarm.v1.ListRevisionsResponse;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.RollbackAccess;
import dev.swarm.v1.StackPlan;
import dev.swarm.v1.StackRevision;
import dev.swarm.worker.api.InvalidRequestException;
import dev.swarm.worker.api.SwarmException;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The operations on stacks and their revisions. A stack consists of the services whose label {@code
 * com.docker.stack.namespace} has its name.
 */
@PublicApi
public final class Stacks {
  private final RetryingManagerConnection connection;
  private final SwarmClient client;
  private final RevisionCalls calls;

  /**
   * The result of a rollback.
   *
   * @param restored the revision that was restored
   * @param recorded the revision that describes the result. The managers store its outcome, and
   *     {@link Stacks#latestDeploy} follows it.
   * @param rollouts the restored services
   * @param warnings what was not restored, such as jobs and rotated secrets
   */
  @PublicApi
  public record Rollback(
      long restored, OptionalLong recorded, List<Rollout> rollouts, List<String> warnings) {
    public Rollback {
      rollouts = List.copyOf(rollouts);
      warnings = List.copyOf(warnings);
    }
  }

  Stacks(SwarmClient client, RetryingManagerConnection connection) {
    this.client = client;
    this.connection = connection;
    this.calls = new RevisionCalls(connection);
  }

  /** Deploys a stack with the default options. */
  public StackDeploy deploy(String stack, StackSource source) {
    Arguments.notNull("stack", stack, "source", source);
    return deploy(stack, source, DeployOptions.defaults());
  }

  /**
   * Creates or updates a stack, and supersedes a deploy of it that is still running. Returns once
   * the managers have accepted the whole stack. A rejected deploy changes nothing.
   *
   * <p>For a Compose project, first builds and pushes its images and fills its new volumes. The
   * warnings then also say what became of each mount.
   *
   * @param source a {@code ComposeFile}, or a stack from {@link Specs#stack}
   * @throws dev.swarm.worker.api.InvalidRequestException if an object is invalid
   * @throws AlreadyExistsException if a name or a published port is in use outside the stack
   */
  public StackDeploy deploy(String stack, StackSource source, DeployOptions options) {
    Arguments.notNull("stack", stack, "source", source, "options", options);
    ClientProjectCluster cluster = new ClientProjectCluster(client, connection, stack);
    StackSource active = withDeployed(source, stack, cluster::services);
    Optional<ProjectDeploy> project = options.projectDeploy(active, cluster);
    project.ifPresent(new DeployCalls(connection)::requireKeepsData);
    DeployResponse response;
    try {
      if (project.filter(ProjectDeploy::adopts).isPresent()) {
        ProjectAdoption adoption = new ProjectAdoption(project.orElseThrow(), cluster);
        response = adoption.run(adoption.prepare());
      } else {
        response =
            cluster.deploy(
                project.isPresent()
                    ? project.get().prepare()
                    : options.requestFor(active, cluster));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new StackDeploy(
        connection,
        DeployResponse.newBuilder()
            .addAllWarnings(active.warnings())
            .addAllWarnings(project.map(ProjectDeploy::mountNotes).orElse(List.of()))
            .addAllWarnings(project.map(ProjectDeploy::warnings).orElse(List.of()))
            .mergeFrom(response)
            .build());
  }

  /** Deploys a complete request, without looking up images. */
  public StackDeploy deploy(DeployRequest request) {
    Arguments.notNull("request", request);
    // With an ID, a retry after a lost response cannot run a job twice or undo a newer deploy.
    String id = request.getId().isEmpty() ? UUID.randomUUID().toString() : request.getId();
    return new StackDeploy(
        connection, new DeployCalls(connection).deploy(request.toBuilder().setId(id).build()));
  }

  /** Returns what a deploy with the default options would do, and changes nothing. */
  public StackPlan plan(String stack, StackSource source) {
    Arguments.notNull("stack", stack, "source", source);
    return plan(stack, source, DeployOptions.defaults());
  }

  /**
   * Returns what a deploy would do, and changes nothing. The objects that the managers would reject
   * are the errors of the plan's prediction; for a Compose project, they cause a {@code
   * ComposeError}.
   *
   * <p>Unless you set {@link DeployOptions#showValues}, the specs have {@code (hidden)} in place of
   * the values of variables, commands, labels and driver options, and {@code (hidden, changed)} in
   * place of a new value that differs from the old one.
   */
  public StackPlan plan(String stack, StackSource source, DeployOptions options) {
    Arguments.notNull("stack", stack, "source", source, "options", options);
    ClientProjectCluster cluster = new ClientProjectCluster(client, connection, stack);
    StackSource active = withDeployed(source, stack, cluster::services);
    Optional<ProjectDeploy> project = options.forPlan().projectDeploy(active, cluster);
    StackPlan plan =
        StackPlan.newBuilder()
            .addAllWarnings(
                project
                    .filter(ProjectDeploy::adopts)
                    .map(deploy -> adoptionNotes(deploy, cluster))
                    .orElse(List.of()))
            .addAllWarnings(active.warnings())
            .addAllWarnings(project.map(ProjectDeploy::planNotes).orElse(List.of()))
            .addAllWarnings(project.map(ProjectDeploy::warnings).orElse(List.of()))
            .mergeFrom(
                project
                    .map(ProjectDeploy::plan)
                    .orElseGet(() -> plan(options.requestFor(active, cluster), true)))
            .build();
    return options.showsValues() ? plan : HiddenValues.in(plan);
  }

  private static List<String> adoptionNotes(ProjectDeploy deploy, ClientProjectCluster cluster) {
    try {
      return new ProjectAdoption(deploy, cluster).notes();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Returns a project and its data to Docker Compose on this node, like {@code compose eject}.
   * Afterwards, run {@code docker compose up -d} in the project's directory.
   *
   * @return what was done, and warnings
   * @throws dev.swarm.compose.ComposeError if Docker Compose would not find all data on this node
   */
  public List<String> eject(String stack, ComposeFile project) throws IOException {
    Arguments.notNull("stack", stack, "project", project);
    ProjectEjection ejection =
        new ProjectEjection(
            project.contents(), stack, new ClientProjectCluster(client, connection, stack));
    return Stream.concat(ejection.notes().stream(), ejection.run().stream()).toList();
  }

  /** Plans a complete request, without looking up images. The plan hides values. */
  public StackPlan plan(DeployRequest request) {
    return plan(request, false);
  }

  /**
   * Plans a complete request, without looking up images.
   *
   * @param showValues like {@link DeployOptions#showValues}
   */
  public StackPlan plan(DeployRequest request, boolean showValues) {
    Arguments.notNull("request", request);
    StackPlan plan = new DeployCalls(connection).plan(request);
    return showValues ? plan : HiddenValues.in(plan);
  }

  /**
   * Returns a handle for the stack's newest deploy or rollback, which may have ended.
   *
   * @throws NotFoundException if the stack has no deploy
   */
  public StackDeploy latestDeploy(String stack) {
    Arguments.notNull("stack", stack);
    return new StackDeploy(
        connection,
        DeployResponse.newBuilder()
            .setStatus(new DeployCalls(connection).status(stack, ""))
            .build());
  }

  /** Returns the stack's revisions, oldest first. */
  public List<RevisionSummary> history(String stack) {
    Arguments.notNull("stack", stack);
    return list(stack).getRevisionsList();
  }

  /**
   * Records the stack's services as a new revision, unless they equal the newest revision.
   *
   * @return the revision that describes the services; empty if the stack has none
   */
  public OptionalLong record(String stack) {
    Arguments.notNull("stack", stack);
    var request =
        RecordRevisionRequest.newBuilder()
            .setStack(stack)
            .setCause(StackRevision.Cause.DEPLOY)
            .build();
    return revision(calls.call(stub -> stub.recordRevision(request)).getNumber());
  }

  /**
   * Stores whether a revision's services converged. {@link #rollback(String)} skips failed
   * revisions.
   *
   * @throws NotFoundException if the revision does not exist
   */
  public void finish(String stack, long revision, boolean succeeded) {
    Arguments.notNull("stack", stack);
    var request =
        FinishRevisionRequest.newBuilder()
            .setStack(stack)
            .setNumber(revision)
            .setSucceeded(succeeded)
            .build();
    var _ = calls.call(stub -> stub.finishRevision(request));
  }

  /**
   * Restores the newest revision that did not fail and differs from the stack's services. Jobs do
   * not run again.
   *
   * @throws NotFoundException if there is no such revision
   */
  public Rollback rollback(String stack) {
    Arguments.notNull("stack", stack);
    // Fix the number first: a retry after a lost response would otherwise undo the rollback.
    long previous = list(stack).getPrevious();
    if (previous == 0) {
      throw new NotFoundException("stack " + stack + " has no revision to roll back to", null);
    }
    return rollback(stack, previous, false);
  }

  /**
   * Restores a revision: updates and creates its services, and removes the stack's other services
   * except system services.
   *
   * @param rerunJobs whether to restore jobs too, which runs them again; a retry after a lost
   *     response can run them twice
   * @throws NotFoundException if the revision does not exist
   * @throws IllegalArgumentException if {@code revision} is not positive
   */
  public Rollback rollback(String stack, long revision, boolean rerunJobs) {
    return rollback(stack, revision, rerunJobs, RollbackAccess.ROLLBACK_ACCESS_REFUSE);
  }

  /**
   * Like {@link #rollback(String, long, boolean)}, with a choice for a revision that would open a
   * protected page.
   */
  public Rollback rollback(String stack, long revision, boolean rerunJobs, RollbackAccess access) {
    Arguments.notNull("stack", stack, "access", access);
    if (revision < 1) {
      throw new IllegalArgumentException("the revision must be positive, but is " + revision);
    }
    connection.require(access);
    var request =
        RollBackStackRequest.newBuilder()
            .setAccess(access)
            .setStack(stack)
            .setNumber(revision)
            .setRerunJobs(rerunJobs)
            .setKeepData(connection.keepData())
            .build();
    RollBackStackResponse response = calls.call(stub -> stub.rollBackStack(request));
    return new Rollback(
        response.getRestored(),
        revision(response.getRecorded()),
        calls.rollouts(response.getServicesList()),
        response.getWarningsList());
  }

  /**
   * Removes a stack's services, secrets, configs, networks and revisions, and waits until its tasks
   * have stopped. Its volumes stay, and so do the secrets of its cluster volumes.
   *
   * @throws dev.swarm.worker.api.InvalidRequestException if the stack has a system service, or
   *     another service uses one of its objects
   * @throws WaitTimeoutException if a task has not stopped in time
   */
  public void remove(String stack, Duration timeout) {
    Arguments.notNull("stack", stack, "timeout", timeout);
    Map<String, String> label = Map.of(StackNamespace.LABEL, StackNamespace.named(stack).name());
    for (var service : client.services().list(label)) {
      if (FromWire.service(service).isSystem()) {
        throw new InvalidRequestException(
            SystemService.removalRefusal(service.getSpec().getAnnotations().getName()), null);
      }
    }
    removeHistory(stack);
    List<String> services =
        client.services().list(label).stream().map(each -> each.getId()).toList();
    services.forEach(client.services()::remove);
    client.secrets().list(label).forEach(each -> removeSecret(each.getId()));
    client.configs().list(label).forEach(each -> client.configs().remove(each.getId()));
    client.networks().list(label).forEach(each -> client.networks().remove(each.getId()));
    if (services.isEmpty()) {
      return; // an empty filter would select all tasks
    }
    var _ =
        ConditionPoller.await(
            connection,
            timeout,
            "the tasks of stack " + stack + " to stop",
            poll -> new Tasks(poll).matching(filters -> filters.addAllServiceIds(services)),
            NodeProgress::stopped,
            SwarmException::new);
  }

  private void removeSecret(String id) {
    try {
      client.secrets().remove(id);
    } catch (InvalidRequestException e) {
      if (!WireMarker.SECRET_USED_BY_VOLUME.isIn(e.getMessage())) {
        throw e;
      }
    }
  }

  /** Removes all revisions of a stack, and ends its deploy. Its services are not affected. */
  public void removeHistory(String stack) {
    Arguments.notNull("stack", stack);
    var request = RemoveRevisionsRequest.newBuilder().setStack(stack).build();
    var _ = calls.call(stub -> stub.removeRevisions(request));
  }

  private ListRevisionsResponse list(String stack) {
    var request = ListRevisionsRequest.newBuilder().setStack(stack).build();
    return calls.call(stub -> stub.listRevisions(request));
  }

  private static OptionalLong revision(long number) {
    return number == 0 ? OptionalLong.empty() : OptionalLong.of(number);
  }

  /** Activates the services of a stack's inactive profiles that are deployed already. */
  private static StackSource withDeployed(
      StackSource source, String stack, Supplier<List<ServiceSpec>> deployed) {
    return source instanceof ComposeFile file && file.projectName().isEmpty()
        ? ComposeFile.of(file.contents().withDeployed(stack, deployed))
        : source;
  }
}
