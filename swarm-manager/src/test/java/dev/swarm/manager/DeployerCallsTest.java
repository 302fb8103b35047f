package dev.swarm.manager;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.manager.rpc.api.ConfirmedCalls;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeploysGrpc;
import dev.swarm.v1.ExecGrpc;
import dev.swarm.v1.ExecInput;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewsGrpc;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RemoveRevisionsRequest;
import dev.swarm.v1.RestartServiceRequest;
import dev.swarm.v1.RevisionsGrpc;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RotateDataRequest;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.TaskMovesGrpc;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.ConfigSpec;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.ListServicesRequest;
import docker.swarmkit.v1.LogSelector;
import docker.swarmkit.v1.LogsGrpc;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.RemoveConfigRequest;
import docker.swarmkit.v1.RemoveNetworkRequest;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.Service;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SubscribeLogsRequest;
import docker.swarmkit.v1.UpdateConfigRequest;
import docker.swarmkit.v1.UpdateSecretRequest;
import docker.swarmkit.v1.UpdateServiceRequest;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Calls the deployers' methods on one stack, as its own deployer and as another stack's. */
class DeployerCallsTest {
  private static final Principal OWNER =
      new Principal("own", Role.DEPLOYER, List.of("shop"), List.of());
  private static final Principal OTHER =
      new Principal("other", Role.DEPLOYER, List.of("bank"), List.of());
  private static final ByteString DATA = ByteString.copyFromUtf8("data");

  private final Manager manager = Manager.inMemory();

  @BeforeEach
  void start() {
    LoopbackCluster.done(manager.ready());
  }

  @AfterEach
  void close() {
    manager.close();
  }

  private static Annotations named(String name) {
    return Annotations.newBuilder().setName(name).putLabels(StackLabel.KEY, "shop").build();
  }

  private static ServiceSpec web(int replicas) {
    ServiceSpec.Builder spec = ServiceSpec.newBuilder().setAnnotations(named("shop_web"));
    spec.getReplicatedBuilder().setReplicas(replicas);
    spec.getTaskBuilder().getContainerBuilder().setImage("nginx").addEnv("KEY=value");
    return spec.build();
  }

  private <Q, R> R call(Principal user, MethodDescriptor<Q, R> method, Q request) {
    var context = CallingUser.as(user);
    var previous = context.attach();
    try {
      return ClientCalls.blockingUnaryCall(
          manager.localChannel(),
          method,
          CallOptions.DEFAULT.withDeadlineAfter(1, TimeUnit.MINUTES),
          request);
    } finally {
      context.detach(previous);
    }
  }

  private <Q> Status failure(Principal user, MethodDescriptor<Q, ?> method, Q request) {
    return assertThrows(
            StatusRuntimeException.class,
            () -> call(user, method, request),
            method.getFullMethodName())
        .getStatus();
  }

  private <Q> void othersAreDenied(MethodDescriptor<Q, ?> method, Q request) {
    Status status = failure(OTHER, method, request);
    assertEquals(
        Status.Code.PERMISSION_DENIED, status.getCode(), method.getFullMethodName() + status);
  }

  private <Q, R> R onlyOwner(MethodDescriptor<Q, R> method, Q request) {
    othersAreDenied(method, request);
    return call(OWNER, method, request);
  }

  @Test
  void servicesAndStacks() {
    Service web =
        onlyOwner(
                ControlGrpc.getCreateServiceMethod(),
                CreateServiceRequest.newBuilder().setSpec(web(0)).build())
            .getService();
    var list = ListServicesRequest.getDefaultInstance();
    assertEquals(
        web(0), call(OWNER, ControlGrpc.getListServicesMethod(), list).getServices(0).getSpec());
    assertFalse(
        call(OTHER, ControlGrpc.getListServicesMethod(), list).toString().contains("KEY=value"));

    long revision =
        onlyOwner(
                RevisionsGrpc.getRecordRevisionMethod(),
                RecordRevisionRequest.newBuilder()
                    .setStack("shop")
                    .setCause(StackRevision.Cause.DEPLOY)
                    .build())
            .getNumber();
    onlyOwner(
        RevisionsGrpc.getFinishRevisionMethod(),
        FinishRevisionRequest.newBuilder()
            .setStack("shop")
            .setNumber(revision)
            .setSucceeded(true)
            .build());
    onlyOwner(
        ControlGrpc.getUpdateServiceMethod(),
        UpdateServiceRequest.newBuilder()
            .setServiceId(web.getId())
            .setServiceVersion(web.getMeta().getVersion())
            .setSpec(web(1))
            .build());
    othersAreDenied(
        TaskMovesGrpc.getRestartServiceMethod(),
        RestartServiceRequest.newBuilder().setServiceId(web.getId()).build());
    othersAreDenied(
        LogsGrpc.getSubscribeLogsMethod(),
        SubscribeLogsRequest.newBuilder()
            .setSelector(LogSelector.newBuilder().addServiceIds(web.getId()))
            .build());
    onlyOwner(
        RevisionsGrpc.getRollBackStackMethod(),
        RollBackStackRequest.newBuilder().setStack("shop").build());

    DeployRequest.Builder deploy = DeployRequest.newBuilder().setStack("shop");
    deploy.getSpecBuilder().addServicesBuilder().setSpec(web(2));
    assertEquals(
        web(0).getTask(),
        onlyOwner(DeploysGrpc.getPlanDeployMethod(), deploy.build())
            .getServices(0)
            .getBefore()
            .getTask());
    onlyOwner(DeploysGrpc.getDeployMethod(), deploy.build());
    deploy
        .getSpecBuilder()
        .getServicesBuilder(0)
        .getSpecBuilder()
        .getTaskBuilder()
        .getContainerBuilder()
        .addCapabilityAdd("CAP_SYS_ADMIN");
    assertEquals(
        Status.Code.PERMISSION_DENIED,
        failure(OWNER, DeploysGrpc.getDeployMethod(), deploy.build()).getCode());

    onlyOwner(
        RevisionsGrpc.getRemoveRevisionsMethod(),
        RemoveRevisionsRequest.newBuilder().setStack("shop").build());
    onlyOwner(
        ControlGrpc.getRemoveServiceMethod(),
        RemoveServiceRequest.newBuilder().setServiceId(web.getId()).build());
  }

  @Test
  void onlyTheOwnerPreviewsOrConfirmsARequest() throws Exception {
    var create = CreateServiceRequest.newBuilder().setSpec(web(1)).build();
    String id = call(OWNER, ControlGrpc.getCreateServiceMethod(), create).getService().getId();
    var removal = RemoveServiceRequest.newBuilder().setServiceId(id).build();
    PreviewRequest.Builder preview = PreviewRequest.newBuilder();
    preview.addOperationsBuilder().setRemoveService(removal);
    String confirmation =
        onlyOwner(PreviewsGrpc.getGetPreviewMethod(), preview.build()).getConfirmation();
    var confirmed =
        ControlGrpc.newBlockingStub(manager.localChannel())
            .withInterceptors(ConfirmedCalls.with(confirmation));
    var list = ListServicesRequest.getDefaultInstance();

    StatusRuntimeException denial =
        assertThrows(
            StatusRuntimeException.class,
            () -> CallingUser.as(OTHER).call(() -> confirmed.removeService(removal)));
    assertEquals(Status.Code.PERMISSION_DENIED, denial.getStatus().getCode());
    assertEquals(1, call(OWNER, ControlGrpc.getListServicesMethod(), list).getServicesCount());

    var _ = CallingUser.as(OWNER).call(() -> confirmed.removeService(removal));
    assertEquals(0, call(OWNER, ControlGrpc.getListServicesMethod(), list).getServicesCount());
  }

  @Test
  void secretsConfigsAndNetworks() {
    SecretSpec key =
        SecretSpec.newBuilder().setAnnotations(named("shop_key")).setData(DATA).build();
    var secret =
        onlyOwner(
                ControlGrpc.getCreateSecretMethod(),
                CreateSecretRequest.newBuilder().setSpec(key).build())
            .getSecret();
    onlyOwner(
        ControlGrpc.getUpdateSecretMethod(),
        UpdateSecretRequest.newBuilder()
            .setSecretId(secret.getId())
            .setSecretVersion(secret.getMeta().getVersion())
            .setSpec(secret.getSpec())
            .build());
    onlyOwner(
        RevisionsGrpc.getApplyDataMethod(), ApplyDataRequest.newBuilder().setSecret(key).build());
    String rotated =
        onlyOwner(
                RevisionsGrpc.getRotateDataMethod(),
                RotateDataRequest.newBuilder()
                    .setKind(DataKind.DATA_KIND_SECRET)
                    .setName("shop_key")
                    .setData(DATA.concat(DATA))
                    .build())
            .getId();
    onlyOwner(
        ControlGrpc.getRemoveSecretMethod(),
        RemoveSecretRequest.newBuilder().setSecretId(rotated).build());

    ConfigSpec file =
        ConfigSpec.newBuilder().setAnnotations(named("shop_file")).setData(DATA).build();
    var config =
        onlyOwner(
                ControlGrpc.getCreateConfigMethod(),
                CreateConfigRequest.newBuilder().setSpec(file).build())
            .getConfig();
    onlyOwner(
        ControlGrpc.getUpdateConfigMethod(),
        UpdateConfigRequest.newBuilder()
            .setConfigId(config.getId())
            .setConfigVersion(config.getMeta().getVersion())
            .setSpec(file)
            .build());
    onlyOwner(
        ControlGrpc.getRemoveConfigMethod(),
        RemoveConfigRequest.newBuilder().setConfigId(config.getId()).build());

    onlyOwner(
        ControlGrpc.getCreateNetworkMethod(),
        CreateNetworkRequest.newBuilder()
            .setSpec(NetworkSpec.newBuilder().setAnnotations(named("shop_net")))
            .build());
    onlyOwner(
        ControlGrpc.getRemoveNetworkMethod(),
        RemoveNetworkRequest.newBuilder().setName("shop_net").build());
  }

  @Test
  void exec() throws Exception {
    call(
        OWNER,
        ControlGrpc.getCreateServiceMethod(),
        CreateServiceRequest.newBuilder().setSpec(web(1)).build());
    var task =
        LoopbackCluster.done(manager.when(state -> !state.tasks().isEmpty())).tasks().stream()
            .findAny()
            .orElseThrow();
    Change running =
        new Change.AdvanceTask(
            task.id(),
            TaskState.NEW,
            LoopbackCluster.done(manager.admitWorker()),
            Optional.of(TaskStatus.of(TaskState.RUNNING, Instant.now(), "")));
    LoopbackCluster.done(
        manager
            .requests()
            .submit((snapshot, context) -> Verdict.accept(List.of(running), _ -> true)));
    ExecInput.Builder start = ExecInput.newBuilder();
    start.getStartBuilder().setTarget("shop_web").addCommand("sh");

    assertEquals(Status.Code.PERMISSION_DENIED, execFailure(OTHER, start.build()));
    // The task's node has no agent.
    assertEquals(Status.Code.UNAVAILABLE, execFailure(OWNER, start.build()));
  }

  private Status.Code execFailure(Principal user, ExecInput start) throws Exception {
    var call =
        CallingUser.as(user).call(() -> ExecGrpc.newBlockingV2Stub(manager.localChannel()).run());
    var _ = call.write(start);
    return assertThrows(io.grpc.StatusException.class, call::read).getStatus().getCode();
  }
}
