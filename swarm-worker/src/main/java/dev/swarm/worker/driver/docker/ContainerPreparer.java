package dev.swarm.worker.driver.docker;

import dev.swarm.core.model.spec.LifecycleHook;
import dev.swarm.core.model.spec.LifecycleHooks;
import dev.swarm.core.network.route.DirectNetworks;
import dev.swarm.worker.driver.secret.FileMount;
import dev.swarm.worker.driver.secret.SecretEnvironment;
import dev.swarm.worker.engine.Dependencies;
import dev.swarm.worker.engine.EngineException;
import dev.swarm.worker.engine.Unit;
import docker.swarmkit.v1.ContainerStatus;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Pulls a task's images, writes its files, and creates its container. Blocks. Thread-safe. */
final class ContainerPreparer {
  private static final Logger LOG = LoggerFactory.getLogger(ContainerPreparer.class);

  private final TaskHandles handles;
  private final TaskContainerClient containers;
  private final EngineNetworkManager networks;
  private final ImagePuller puller;
  private final AllowedPrivileges privileges;
  private final SecretMountPreparer files;
  private final VolumeOptionsMismatchDetector volumes;
  private final ProjectMountPreparer projectMounts;
  private final RemoteMounts remoteMounts;
  private final SidecarNamespaces sidecars;
  private final DirectResolvConf resolvConf;

  ContainerPreparer(
      TaskHandles handles,
      TaskContainerClient containers,
      EngineNetworkManager networks,
      ImagePuller puller,
      AllowedPrivileges privileges,
      SecretMountPreparer files,
      VolumeOptionsMismatchDetector volumes,
      ProjectMountPreparer projectMounts,
      RemoteMounts remoteMounts) {
    this.handles = handles;
    this.containers = containers;
    this.networks = networks;
    this.puller = puller;
    this.privileges = privileges;
    this.files = files;
    this.volumes = volumes;
    this.projectMounts = projectMounts;
    this.remoteMounts = remoteMounts;
    sidecars = new SidecarNamespaces(handles, containers);
    resolvConf = new DirectResolvConf(files);
  }

  Unit prepare(Task task, Dependencies dependencies, TaskHandle taskHandle) {
    // Reject an invalid spec before pulling any image.
    privileges.check(task);
    for (LifecycleHooks phase : LifecycleHooks.values()) {
      Optional<String> problem = phase.problem(task.getSpec().getContainer());
      if (problem.isPresent()) {
        throw new EngineException(problem.get());
      }
    }
    ContainerCreateRequest.of(task, List.of(), TaskNetworkMapper.of(task));
    CompletableFuture<ResolvedTaskImages> pulled = puller.pull(task);
    CompletableFuture.anyOf(pulled, taskHandle.cancelled).join();
    ResolvedTaskImages images = pulled.getNow(ResolvedTaskImages.AS_SPECIFIED);
    return remoteMounts.during(
        task, Duration.ZERO, () -> prepareContainer(task, images, dependencies, taskHandle));
  }

  private Unit prepareContainer(
      Task task, ResolvedTaskImages images, Dependencies dependencies, TaskHandle taskHandle) {
    List<String> warnings = new ArrayList<>(volumes.check(task.getSpec().getContainer()));
    warnings.addAll(networks.warnings(task));
    SecretMountPreparer.WrittenFiles writtenFiles = create(task, images, dependencies, taskHandle);
    String id = handles.requireContainer(task);
    files.relabel(writtenFiles, id).ifPresent(warnings::add);
    warnings.forEach(warning -> LOG.warn("task {}: {}", task.getId(), warning));
    // The puller has already logged its warnings, once for all tasks.
    warnings.addAll(images.warnings());
    taskHandle.warnings = List.copyOf(warnings);
    return new Unit(ContainerStatus.newBuilder().setContainerId(id).build(), List.of(), warnings);
  }

  private SecretMountPreparer.WrittenFiles create(
      Task task, ResolvedTaskImages images, Dependencies dependencies, TaskHandle taskHandle) {
    taskHandle.creating.lock();
    try {
      if (taskHandle.cancelled.isDone()) {
        throw new EngineException("the task was stopped before its container finished starting");
      }
      SecretEnvironment secrets = SecretEnvironment.resolve(task, dependencies);
      SecretMountPreparer.WrittenFiles writtenFiles = files.write(task, dependencies);
      try {
        projectMounts.createWith(
            task,
            images,
            resolved -> {
              resolved.getSpecBuilder().getContainerBuilder().addAllEnv(secrets.entries());
              Task local = DirectNetworks.forEngine(sidecars.bind(resolved.build()));
              createOrAdopt(local, writtenFiles.mounts(), taskHandle);
              createPreStartHooks(local, images, writtenFiles.mounts());
            });
      } catch (ApiException e) {
        throw e.edited(secrets::redact);
      }
      return writtenFiles;
    } finally {
      taskHandle.creating.unlock();
    }
  }

  /** The hooks' containers need the task's secrets, which a restarted daemon does not have. */
  private void createPreStartHooks(Task task, ResolvedTaskImages images, List<FileMount> mounts) {
    List<LifecycleHook> hooks = LifecycleHooks.PRE_START.in(task.getSpec().getContainer());
    if (hooks.isEmpty()) {
      return;
    }
    InspectedContainer main = containers.inspect(handles.requireContainer(task));
    for (int index = 0; index < hooks.size() && main.isNew(); index++) {
      Task step = PreStartRequest.of(task, hooks.get(index), index, images, main);
      Optional<InspectedContainer> earlier =
          containers.inspectIfExists(EngineApi.escape(ContainerCreateRequest.name(step)));
      networks.joining(
          step,
          attachments -> {
            if (earlier.isEmpty()) {
              return containers.create(
                  step, resolvConf.addTo(mounts, task, attachments), attachments);
            }
            containers.connectMissing(step, earlier.get().id(), attachments);
            return earlier.get().id();
          });
    }
  }

  private void createOrAdopt(Task task, List<FileMount> mounts, TaskHandle taskHandle) {
    try {
      taskHandle.containerId =
          networks.joining(
              task,
              attachments ->
                  containers.create(
                      task, resolvConf.addTo(mounts, task, attachments), attachments));
      taskHandle.fresh = true;
    } catch (ApiException e) {
      // A name conflict can mean that the container was created before a daemon restart.
      Optional<String> earlier =
          e.status() == 409 ? handles.findContainer(task.getId()) : Optional.empty();
      if (earlier.isEmpty()) {
        files.remove(task.getId());
        throw e;
      }
      networks.joining(
          task,
          attachments -> {
            containers.connectMissing(task, earlier.get(), attachments);
            return attachments;
          });
    }
  }
}
