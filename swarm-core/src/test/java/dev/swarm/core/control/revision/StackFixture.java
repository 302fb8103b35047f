package dev.swarm.core.control.revision;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.revision.PayloadType.Reference;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.ListRevisionsRequest;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.RotateDataResponse;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.FileTarget;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.function.Consumer;

/** Sends the requests of a stack deploy, rotation or rollback to a cluster state. */
final class StackFixture {
  static final String STACK = "app";

  final ControlApiFixture api = new ControlApiFixture();

  StackFixture() {
    api.cluster();
  }

  static ApplyDataRequest.Builder applyRequest(PayloadType type, String name, String data) {
    Annotations.Builder annotations =
        Annotations.newBuilder().setName(name).putLabels(StackLabel.KEY, STACK);
    ApplyDataRequest.Builder request = ApplyDataRequest.newBuilder();
    if (type == PayloadType.SECRET) {
      request.getSecretBuilder().setAnnotations(annotations).setData(ByteString.copyFromUtf8(data));
    } else {
      request.getConfigBuilder().setAnnotations(annotations).setData(ByteString.copyFromUtf8(data));
    }
    return request;
  }

  ApplyDataResponse apply(PayloadType type, String name, String data) {
    return api.accept(DataVersionControl.apply(applyRequest(type, name, data).build()));
  }

  static Decision<RotateDataResponse> rotation(
      PayloadType type, String name, String data, boolean rerunJobs) {
    return DataVersionControl.rotate(
        RotateDataRequest.newBuilder()
            .setKind(type.kind())
            .setName(name)
            .setData(ByteString.copyFromUtf8(data))
            .setRerunJobs(rerunJobs)
            .build());
  }

  RotateDataResponse rotate(PayloadType type, String name, String data) {
    return api.accept(rotation(type, name, data, false));
  }

  /** Creates or updates a service of the stack. */
  void put(String name, Consumer<ServiceSpec.Builder> edit) {
    ServiceSpec spec =
        ControlApiFixture.spec(
            name,
            builder -> {
              builder.getAnnotationsBuilder().putLabels(StackLabel.KEY, STACK);
              edit.accept(builder);
            });
    if (api.snapshot.serviceNamed(name).isEmpty()) {
      api.create(spec);
    } else {
      edit(name, builder -> builder.clear().mergeFrom(spec));
    }
  }

  void edit(String name, Consumer<ServiceSpec.Builder> edit) {
    api.accept(ServiceControl.update(api.updateRequest(name, edit)));
  }

  void removeService(String name) {
    api.apply(new Change.RemoveService(api.service(name).id()));
  }

  static Consumer<ServiceSpec.Builder> image(String image) {
    return spec -> spec.getTaskBuilder().getContainerBuilder().setImage(image);
  }

  /** Mounts the current version of a secret or config. */
  Consumer<ServiceSpec.Builder> mount(PayloadType type, String name) {
    return spec -> {
      ContainerSpec.Builder container = spec.getTaskBuilder().getContainerBuilder();
      String id = current(type, name).id();
      FileTarget.Builder file = FileTarget.newBuilder().setName(name).setUid("0").setGid("0");
      if (type == PayloadType.SECRET) {
        container.addSecretsBuilder().setSecretId(id).setSecretName(name).setFile(file);
      } else {
        container.addConfigsBuilder().setConfigId(id).setConfigName(name).setFile(file);
      }
    };
  }

  Payload<?> current(PayloadType type, String name) {
    return type.current(api.snapshot, name).orElseThrow();
  }

  List<String> versions(PayloadType type, String name) {
    return type.versions(api.snapshot, name).stream().map(Payload::name).toList();
  }

  /** Returns the data of the first secret or config that a service mounts. */
  String mounted(PayloadType type, String service) {
    Reference reference = type.references(api.service(service).spec().getTask()).getFirst();
    return type.find(api.snapshot, reference.id()).orElseThrow().data().toStringUtf8();
  }

  String imageOf(String service) {
    return api.service(service).spec().getTask().getContainer().getImage();
  }

  long record(StackRevision.Cause cause) {
    return api.accept(
            StackRevisionControl.record(
                RecordRevisionRequest.newBuilder().setStack(STACK).setCause(cause).build()))
        .getNumber();
  }

  /** Records a deploy and its outcome. */
  long deployed(boolean succeeded) {
    long number = record(StackRevision.Cause.DEPLOY);
    api.accept(
        StackRevisionControl.finish(
            FinishRevisionRequest.newBuilder()
                .setStack(STACK)
                .setNumber(number)
                .setSucceeded(succeeded)
                .build()));
    return number;
  }

  static Decision<RollBackStackResponse> rollback(long number, boolean rerunJobs) {
    return StackRevisionControl.rollBack(
        RollBackStackRequest.newBuilder()
            .setStack(STACK)
            .setNumber(number)
            .setRerunJobs(rerunJobs)
            .build());
  }

  RollBackStackResponse rollBack(long number) {
    return api.accept(rollback(number, false));
  }

  List<RevisionSummary> history() {
    var request = ListRevisionsRequest.newBuilder().setStack(STACK).build();
    return api.query(StackRevisionControl.list(api.snapshot, request)).getRevisionsList();
  }
}
