package dev.swarm.core.control.service;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.ServiceMode;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.Kind;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.CreateServiceResponse;
import docker.swarmkit.v1.GlobalService;
import docker.swarmkit.v1.PortConfig;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.UpdateStatus;
import docker.swarmkit.v1.UpdateStatus.UpdateState;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServiceControlTest {
  private final ControlApiFixture controlApiFixture = new ControlApiFixture();

  @Test
  void serviceCanBeCreatedScaledAndRemoved() {
    docker.swarmkit.v1.Service made = controlApiFixture.create(ControlApiFixture.spec("web"));
    assertEquals("web", made.getSpec().getAnnotations().getName());
    assertEquals(1, made.getMeta().getVersion().getIndex());
    assertEquals(1, made.getSpecVersion().getIndex());

    docker.swarmkit.v1.Service scaled =
        controlApiFixture.accept(ServiceControl.update(replicas(3))).getService();
    assertEquals(3, scaled.getSpec().getReplicated().getReplicas());
    assertEquals(made.getSpec(), scaled.getPreviousSpec());
    assertEquals(2, scaled.getMeta().getVersion().getIndex());
    assertEquals(1, scaled.getSpecVersion().getIndex(), "no task has to change for more replicas");

    controlApiFixture.accept(ServiceControl.remove(remove(made.getId())));
    assertTrue(controlApiFixture.snapshot.services().isEmpty());
    assertEquals(
        Kind.NOT_FOUND,
        controlApiFixture.reject(ServiceControl.remove(remove(made.getId()))).kind());
  }

  @Test
  void updateWithOutdatedVersionIsRejected() {
    controlApiFixture.create(ControlApiFixture.spec("web"));
    UpdateServiceRequest first = replicas(3);
    UpdateServiceRequest second = replicas(5);

    controlApiFixture.accept(ServiceControl.update(first));

    assertEquals(Rejection.stale(), controlApiFixture.reject(ServiceControl.update(second)));
    assertEquals(new ServiceMode.Replicated(3), controlApiFixture.service("web").mode());
  }

  @Test
  void newImageBumpsSpecVersionAndClearsUpdateStatus() {
    controlApiFixture.create(ControlApiFixture.spec("web"));
    progress(UpdateState.PAUSED);

    controlApiFixture.accept(ServiceControl.update(image("nginx:1.28")));

    Service after = controlApiFixture.service("web");
    assertEquals(3, after.specVersion());
    assertTrue(after.updateStatus().isEmpty());
    assertEquals(3, after.template().specVersion());
  }

  @Test
  void updateWithUnchangedSpecIsNoOp() {
    controlApiFixture.create(ControlApiFixture.spec("web"));
    controlApiFixture.accept(ServiceControl.update(image("nginx:1.28")));
    Service before = controlApiFixture.service("web");

    controlApiFixture.accept(
        ServiceControl.update(controlApiFixture.updateRequest("web", spec -> {})));

    assertSame(before, controlApiFixture.service("web"));
  }

  @Test
  void unchangedSpecResumesPausedUpdateAndKeepsPreviousSpec() {
    controlApiFixture.create(ControlApiFixture.spec("web"));
    controlApiFixture.accept(ServiceControl.update(image("nginx:1.28")));
    progress(UpdateState.PAUSED);

    controlApiFixture.accept(
        ServiceControl.update(controlApiFixture.updateRequest("web", spec -> {})));

    Service after = controlApiFixture.service("web");
    assertTrue(after.updateStatus().isEmpty());
    assertEquals("nginx:1.27", imageOf(after.previous().orElseThrow()));
  }

  @Test
  void rollbackSwapsCurrentAndPreviousSpec() {
    controlApiFixture.create(ControlApiFixture.spec("web"));
    controlApiFixture.accept(ServiceControl.update(image("nginx:1.28")));

    controlApiFixture.accept(ServiceControl.update(rollback()));
    Service back = controlApiFixture.service("web");
    assertEquals("nginx:1.27", imageOf(back.spec()));
    assertEquals("nginx:1.28", imageOf(back.previous().orElseThrow()));
    assertEquals(UpdateState.ROLLBACK_STARTED, back.updateStatus().orElseThrow().getState());
    assertEquals(3, back.specVersion());

    controlApiFixture.accept(ServiceControl.update(rollback()));
    assertEquals("nginx:1.28", imageOf(controlApiFixture.service("web").spec()));
  }

  @Test
  void rollbackWithoutPreviousSpecIsRejected() {
    controlApiFixture.create(ControlApiFixture.spec("web"));
    Rejection why = controlApiFixture.reject(ServiceControl.update(rollback()));
    assertEquals(Kind.FAILED_PRECONDITION, why.kind());
    assertEquals("service web does not have a previous spec", why.message());
  }

  @Test
  void changingNameOrModeIsRejected() {
    controlApiFixture.create(ControlApiFixture.spec("web"));
    assertEquals(
        Kind.UNIMPLEMENTED,
        controlApiFixture
            .reject(
                ServiceControl.update(
                    controlApiFixture.updateRequest(
                        "web", s -> s.getAnnotationsBuilder().setName("api"))))
            .kind());
    assertEquals(
        Kind.UNIMPLEMENTED,
        controlApiFixture
            .reject(
                ServiceControl.update(
                    controlApiFixture.updateRequest(
                        "web", s -> s.setGlobal(GlobalService.getDefaultInstance()))))
            .kind());
  }

  @Test
  void twoCreatesOfOneNameInOneBatchConflict() {
    Decision<CreateServiceResponse> create =
        ServiceControl.create(ControlApiFixture.createRequest(ControlApiFixture.spec("web")));
    controlApiFixture.accept(create);
    assertEquals(Kind.ALREADY_EXISTS, controlApiFixture.reject(create).kind());
  }

  @Test
  void createRepliesEvenIfServiceIsRemovedInSameBatch() {
    Verdict<CreateServiceResponse> verdict =
        controlApiFixture.decide(
            ServiceControl.create(ControlApiFixture.createRequest(ControlApiFixture.spec("web"))));
    assertTrue(verdict instanceof Verdict.Accepted<CreateServiceResponse>);
    docker.swarmkit.v1.Service reply =
        ((Verdict.Accepted<CreateServiceResponse>) verdict)
            .reply()
            .apply(controlApiFixture.snapshot)
            .getService();
    assertEquals(1, reply.getMeta().getVersion().getIndex());
    assertNotEquals("", reply.getId());
  }

  @Test
  void ingressPortWithoutIngressNetworkIsRejected() {
    Rejection why =
        controlApiFixture.reject(
            ServiceControl.create(
                ControlApiFixture.createRequest(
                    ControlApiFixture.spec(
                        "a",
                        s -> s.getEndpointBuilder().addPorts(ControlApiFixture.port(80, 80))))));
    assertEquals(Kind.FAILED_PRECONDITION, why.kind());
    assertTrue(why.message().contains("no ingress network is present"), why.message());
  }

  @Test
  void dynamicPortIsAllocatedAndKeptAcrossUpdates() {
    controlApiFixture.addIngress();
    controlApiFixture.create(
        ControlApiFixture.spec(
            "a", s -> s.getEndpointBuilder().addPorts(ControlApiFixture.port(0, 80))));
    controlApiFixture.create(
        ControlApiFixture.spec(
            "b", s -> s.getEndpointBuilder().addPorts(ControlApiFixture.port(30_001, 80))));
    controlApiFixture.create(
        ControlApiFixture.spec(
            "c",
            s ->
                s.getEndpointBuilder()
                    .addPorts(ControlApiFixture.port(0, 80))
                    .addPorts(ControlApiFixture.port(0, 81))
                    .addPorts(
                        ControlApiFixture.port(0, 80).toBuilder()
                            .setProtocol(PortConfig.Protocol.UDP))));
    assertEquals(List.of(30_000), ports("a"));
    assertEquals(List.of(30_002, 30_003, 30_001), ports("c"));

    controlApiFixture.accept(
        ServiceControl.remove(remove(controlApiFixture.service("a").id().value())));
    controlApiFixture.accept(
        ServiceControl.update(
            controlApiFixture.updateRequest("c", s -> s.getEndpointBuilder().removePorts(0))));

    assertEquals(List.of(30_003, 30_001), ports("c"), "ports that are still wanted stay");
  }

  @Test
  void freedDynamicPortIsNotReusedImmediately() {
    controlApiFixture.addIngress();
    controlApiFixture.create(
        ControlApiFixture.spec(
            "a", s -> s.getEndpointBuilder().addPorts(ControlApiFixture.port(0, 80))));
    assertEquals(List.of(30_000), ports("a"));
    controlApiFixture.accept(
        ServiceControl.remove(remove(controlApiFixture.service("a").id().value())));
    controlApiFixture.create(
        ControlApiFixture.spec(
            "b", s -> s.getEndpointBuilder().addPorts(ControlApiFixture.port(0, 80))));
    assertEquals(List.of(30_001), ports("b"));
  }

  @Test
  void serviceCanRequestItsOwnDynamicPortExplicitly() {
    controlApiFixture.addIngress();
    controlApiFixture.create(
        ControlApiFixture.spec(
            "a", s -> s.getEndpointBuilder().addPorts(ControlApiFixture.port(0, 80))));
    controlApiFixture.accept(
        ServiceControl.update(
            controlApiFixture.updateRequest(
                "a",
                s -> s.getEndpointBuilder().addPorts(0, ControlApiFixture.port(30_000, 443)))));
    assertEquals(List.of(30_000, 30_001), ports("a"));
  }

  @Test
  void hostPortsCanBeSharedAndAreNotAllocatedDynamically() {
    controlApiFixture.addIngress();
    PortConfig host =
        ControlApiFixture.port(0, 80).toBuilder()
            .setPublishMode(PortConfig.PublishMode.HOST)
            .build();
    PortConfig fixed = host.toBuilder().setPublishedPort(8080).build();
    controlApiFixture.create(
        ControlApiFixture.spec("a", s -> s.getEndpointBuilder().addPorts(fixed).addPorts(host)));
    controlApiFixture.create(
        ControlApiFixture.spec("b", s -> s.getEndpointBuilder().addPorts(fixed)));
    assertEquals(List.of(8080, 0), ports("a"));
    Rejection why =
        controlApiFixture.reject(
            ServiceControl.create(
                ControlApiFixture.createRequest(
                    ControlApiFixture.spec(
                        "c",
                        s -> s.getEndpointBuilder().addPorts(ControlApiFixture.port(8080, 80))))));
    assertEquals(Kind.ALREADY_EXISTS, why.kind());
    assertTrue(why.message().contains("'a'"), why.message());
  }

  @Test
  void createIsRejectedWhenDynamicPortsAreExhausted() {
    controlApiFixture.addIngress();
    controlApiFixture.create(
        ControlApiFixture.spec(
            "greedy",
            s -> {
              for (int port = PublishedPortAllocator.DYNAMIC_MIN;
                  port <= PublishedPortAllocator.DYNAMIC_MAX;
                  port++) {
                s.getEndpointBuilder().addPorts(ControlApiFixture.port(0, 80));
              }
            }));
    Rejection why =
        controlApiFixture.reject(
            ServiceControl.create(
                ControlApiFixture.createRequest(
                    ControlApiFixture.spec(
                        "late",
                        s -> s.getEndpointBuilder().addPorts(ControlApiFixture.port(0, 80))))));
    assertEquals(Kind.FAILED_PRECONDITION, why.kind());
  }

  private List<Integer> ports(String service) {
    return controlApiFixture.service(service).endpoint().getPortsList().stream()
        .map(PortConfig::getPublishedPort)
        .toList();
  }

  private UpdateServiceRequest replicas(int replicas) {
    return controlApiFixture.updateRequest(
        "web", s -> s.getReplicatedBuilder().setReplicas(replicas));
  }

  private UpdateServiceRequest image(String image) {
    return controlApiFixture.updateRequest(
        "web", s -> s.getTaskBuilder().getContainerBuilder().setImage(image));
  }

  private UpdateServiceRequest rollback() {
    return controlApiFixture.updateRequest("web", s -> {}).toBuilder()
        .clearSpec()
        .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
        .build();
  }

  private void progress(UpdateState state) {
    controlApiFixture.apply(
        new Change.PutService(
            controlApiFixture
                .service("web")
                .withUpdateStatus(UpdateStatus.newBuilder().setState(state).build())));
  }

  private static RemoveServiceRequest remove(String id) {
    return RemoveServiceRequest.newBuilder().setServiceId(id).build();
  }

  private static String imageOf(ServiceSpec spec) {
    return spec.getTask().getContainer().getImage();
  }
}
