package dev.swarm.core.auth.permission;

import com.google.protobuf.Message;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.TaskId;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.BeginPushRequest;
import dev.swarm.v1.CancelDeployRequest;
import dev.swarm.v1.ChangeStackRequest;
import dev.swarm.v1.ConfirmationReference;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.FinishPushRequest;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PromoteStackRequest;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RemovePushedImageRequest;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RemoveVolumeRequest;
import dev.swarm.v1.ResolveImageRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.RunJobRequest;
import dev.swarm.v1.StopTimeout;
import dev.swarm.v1.UpdateActionRequest;
import dev.swarm.v1.UpdateProjectRequest;
import dev.swarm.v1.VolumeFrame;
import dev.swarm.v1.WhatIfRequest;
import dev.swarm.v1.WriteLayerRequest;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.CreateVolumeRequest;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.RemoveConfigRequest;
import docker.swarmkit.v1.RemoveNetworkRequest;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SubscribeLogsRequest;
import docker.swarmkit.v1.UpdateConfigRequest;
import docker.swarmkit.v1.UpdateSecretRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.util.Optional;

/**
 * Checks that a request is about the user's own stacks. {@link ChangeRules} judges what it writes;
 * but even a request that writes nothing can show whether a guess equals a stored value.
 */
record RequestRules(Scope scope) {
  /** Checks a request of a method for deployers. A request that is not listed here is denied. */
  void require(Message request) throws RejectedException {
    Snapshot state = scope.state();
    switch (request) {
      case UpdateServiceRequest it when it.hasPreviousSpec() ->
          throw scope.denial("set a service's previous spec");
      case UpdateServiceRequest it -> service(it.getServiceId());
      case RemoveServiceRequest it -> service(it.getServiceId());
      case RestartServiceRequest it -> service(it.getServiceId());
      case UpdateActionRequest it -> service(it.getServiceId());
      case PromoteStackRequest it -> scope.requireStack(it.getStack());
      case CancelDeployRequest it -> scope.requireStack(it.getStack());
      case StopTimeout it -> service(it.getServiceId());
      // An admin's next deploy would mount the directory.
      case UpdateProjectRequest it when it.hasDirectory() || it.getForgetPaths() ->
          throw scope.denial("change a project's directory on a node");
      case UpdateProjectRequest it -> scope.requireStack(it.getStack());
      case MaintenancePageRequest it ->
          new MaintenancePageRules(scope).requireDomain(it.getDomain());
      case RunJobRequest it -> service(it.getServiceId());
      case UpdateSecretRequest it -> byId("secret", state.secrets(), it.getSecretId());
      case UpdateConfigRequest it -> byId("config", state.configs(), it.getConfigId());
      case ApplyDataRequest it when it.hasSecret() ->
          byName("secret", state.secrets(), it.getSecret().getAnnotations().getName());
      case ApplyDataRequest it ->
          byName("config", state.configs(), it.getConfig().getAnnotations().getName());
      case RotateDataRequest it when it.getKind() == DataKind.DATA_KIND_SECRET ->
          byName("secret", state.secrets(), it.getName());
      case RotateDataRequest it -> byName("config", state.configs(), it.getName());
      case RecordRevisionRequest it -> scope.requireStack(it.getStack());
      case FinishRevisionRequest it -> scope.requireStack(it.getStack());
      case RemoveRevisionsRequest it -> scope.requireStack(it.getStack());
      case RollBackStackRequest it -> scope.requireStack(it.getStack());
      case BeginPushRequest it -> images(it.getStack());
      case WriteLayerRequest it -> images(it.getStack());
      case FinishPushRequest it -> images(it.getStack());
      case RemovePushedImageRequest it -> images(it.getStack());
      case DeployRequest part -> {
        // Only one of a request's parts names the stack, and a request without a stack is invalid.
        if (!part.getStack().isEmpty()) {
          scope.requireStack(part.getStack());
        }
      }
      case VolumeFrame frame -> {
        // A transfer starts only with one of these frames, and the others carry its data.
        if (frame.hasExportRequest()) {
          new VolumeRules(scope)
              .requireOwn("export", frame.getExportRequest().getVolume().getName());
        } else if (frame.hasSyncRequest()) {
          new VolumeRules(scope)
              .requireOwn("send files to", frame.getSyncRequest().getVolume().getName());
        }
      }
      case RemoveVolumeRequest it ->
          new VolumeDeletionRules(scope).requireLocal(it.getVolume().getName());
      case docker.swarmkit.v1.RemoveVolumeRequest it when it.getForce() ->
          throw scope.denial("forget a cluster volume without deleting its data");
      // Only a deploy's step gets here, because the method is for administrators.
      case CreateVolumeRequest it -> new ClusterVolumeRules(scope).requireDeclarable(it.getSpec());
      case ConfirmationReference it -> {} // Only its client knows a confirmation.
      case ChangeStackRequest it -> scope.requireStack(it.getStack());
      case PreviewRequest it -> {} // The preview admits each of its operations.
      case SubscribeLogsRequest it -> logs(it.getSelector());
      // Each of these succeeds only with a change.
      case CreateServiceRequest it -> {}
      case CreateNetworkRequest it -> {}
      case RemoveNetworkRequest it -> {}
      case CreateSecretRequest it -> {}
      case RemoveSecretRequest it -> {}
      case CreateConfigRequest it -> {}
      case RemoveConfigRequest it -> {}
      case docker.swarmkit.v1.RemoveVolumeRequest it -> {}
      case ExecInput it -> {} // The exec broker checks the task that it selects.
      case ResolveImageRequest it -> {} // An image belongs to no stack.
      default -> throw scope.denial("send " + request.getDescriptorForType().getName());
    }
  }

  /** Checks a request of a method for viewers. */
  void requireRead(Message request) throws RejectedException {
    new LabelFilterRules(scope.user()).require(request);
    // A prediction shows whether a proposed spec equals the stored one.
    if (request instanceof WhatIfRequest whatIf) {
      for (ServiceSpec spec : whatIf.getServicesList()) {
        Optional<Service> stored = scope.state().serviceNamed(spec.getAnnotations().getName());
        scope.requireOwn(Scope.SERVICE, stored.map(Service::spec).orElse(spec).getAnnotations());
      }
    }
  }

  private void images(String stack) throws RejectedException {
    if (stack.isEmpty()) {
      throw scope.denial(
          "push or remove an image that all stacks share: name one of the user's stacks");
    }
    scope.requireStack(stack);
  }

  private void service(String id) throws RejectedException {
    Service service = scope.state().services().get(new ServiceId(id));
    if (service != null) {
      scope.requireOwn(Scope.SERVICE, service.spec().getAnnotations());
    }
  }

  private void byId(String kind, Table<String, ? extends Payload<?>> all, String id)
      throws RejectedException {
    Payload<?> stored = all.get(id);
    if (stored != null) {
      scope.requireOwn(kind, stored.annotations());
    }
  }

  private void byName(String kind, Table<String, ? extends Payload<?>> all, String name)
      throws RejectedException {
    for (Annotations version : Scope.versions(all, name)) {
      scope.requireOwn(kind, version);
    }
  }

  private void logs(LogSelector selector) throws RejectedException {
    if (selector.getNodeIdsCount() > 0) {
      throw scope.denial("read a node's logs: select a service or a task");
    }
    for (String id : selector.getServiceIdsList()) {
      Service service = scope.state().services().get(new ServiceId(id));
      if (service != null) {
        inside(service.spec());
      }
    }
    for (String id : selector.getTaskIdsList()) {
      Task task = scope.state().tasks().get(new TaskId(id));
      if (task != null) {
        inside(task);
      }
    }
  }

  /** Checks exec and logs. A task keeps the spec with which it started, so that spec decides. */
  void inside(Task task) throws RejectedException {
    service(task.serviceId().value());
    inside(
        ServiceSpec.newBuilder()
            .setAnnotations(task.template().service())
            .setTask(task.template().spec())
            .build());
  }

  void inside(ServiceSpec spec) throws RejectedException {
    scope.requireOwn(Scope.SERVICE, spec.getAnnotations());
    scope.requireGranted(
        "exec or read logs, because of",
        new ServiceRules(scope).restricted(spec),
        "service " + spec.getAnnotations().getName());
    new SidecarRules(scope).requireShared("exec or read logs, because of", spec.getAnnotations());
  }
}
