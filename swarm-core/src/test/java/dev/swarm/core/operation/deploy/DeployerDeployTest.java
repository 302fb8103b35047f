package dev.swarm.core.operation.deploy;

import static dev.swarm.core.operation.deploy.DeployFixture.*;
import static dev.swarm.core.stage.ServiceSpecFixtures.with;
import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.compose.ComposeFile;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.model.TaskState;
import dev.swarm.core.model.TaskStatus;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStatus;
import dev.swarm.v1.Deployment.State;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.ServiceProgressRequest.Goal;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeployerDeployTest {
  private static final Permissions CI =
      Permissions.of(new Principal("ci", Role.DEPLOYER, List.of("sh*"), List.of("proxy")));
  private static final ServiceSpec WEB = spec("shop_web", "one");
  private static final ServiceSpec PRIVILEGED = mounting(WEB, Mount.Type.BIND, "/");

  private final DeployFixture stack = new DeployFixture();

  DeployerDeployTest() {
    stack.actAs(CI);
  }

  private static ServiceSpec mounting(ServiceSpec spec, Mount.Type type, String source) {
    return with(
        spec,
        it ->
            it.getTaskBuilder()
                .getContainerBuilder()
                .addMountsBuilder()
                .setType(type)
                .setSource(source)
                .setTarget("/data"));
  }

  private void assertDenied(String naming, DeployRequest.Builder request) {
    Rejection rejection = stack.rejection(request).orElseThrow();
    assertEquals(Rejection.Kind.PERMISSION_DENIED, rejection.kind());
    assertTrue(rejection.message().contains(naming), rejection.message());
  }

  @Test
  void aDeployerDeploysAndRollsBackAndTheHistoryNamesTheUser() {
    for (String version : List.of("one", "two")) {
      DeployRequest.Builder request = stack.request(secret(spec("shop_web", version), "shop_key"));
      addSecret(request, "shop_key", version);
      stack.deploy(request);
    }
    stack.cluster.accept(
        CI.guard(
            StackTakeovers.rollBack(RollBackStackRequest.newBuilder().setStack(STACK).build())));
    stack.finish(State.SUCCEEDED);

    assertEquals(Map.of("shop_web", "one"), stack.images());
    assertEquals(
        List.of("ci", "ci", "ci"),
        stack.snapshot().stackRevisions().find(STACK).orElseThrow().stream()
            .map(StackRevision::getUser)
            .toList());
  }

  @Test
  void anOrdinaryComposeFileIsAllowed() throws IOException {
    String file =
        """
        services:
          web:
            image: nginx
            ports: ["8080:80"]
            environment: {A: b}
            healthcheck: {test: [CMD, "true"]}
            volumes: ["db_data:/data"]
            tmpfs: ["/tmp:size=1m"]
            shm_size: 128m
            security_opt: ["no-new-privileges:true"]
            secrets: [key]
            configs: [motd]
            networks: [default, proxy]
            deploy:
              labels: {traefik.enable: "true"}
              resources: {limits: {memory: 1g, pids: 100}}
              update_config: {order: start-first}
        volumes: {db_data: {driver: local}}
        networks: {proxy: {external: true}}
        secrets: {key: {content: a}}
        configs: {motd: {content: hello, template_driver: golang}}
        """;
    NetworkSpec.Builder proxy = NetworkSpec.newBuilder();
    proxy.getAnnotationsBuilder().setName("proxy");
    stack.cluster.network(proxy.build());
    StackSpec spec =
        ComposeFile.read(new ByteArrayInputStream(file.getBytes(StandardCharsets.UTF_8)), Map.of())
            .toSpec(STACK, false);
    stack.deploy(stack.request().setSpec(spec));
    stack.deploy(stack.request().setSpec(spec));
  }

  @Test
  void aForbiddenStepOrAnotherStackDeniesTheWholeDeploy() {
    assertDenied("task.container.mounts.type", stack.request(spec("shop_api", "one"), PRIVILEGED));
    assertDenied("stack bank", stack.request().setStack("bank"));
    assertTrue(
        stack
            .plan(stack.request(PRIVILEGED))
            .getPrediction()
            .getErrors(0)
            .getMessage()
            .contains("role deployer"));
  }

  @Test
  void aLargeDeployIsDeniedBeforeItsUpload() {
    DeployRequest.Builder request = stack.request(PRIVILEGED);
    addSecret(request, "shop_key", "x".repeat(300 << 10));
    assertThrows(Rejection.RejectedException.class, () -> stack.upload(request.build()));
    assertEquals(0, stack.parts());
  }

  @Test
  void aLaterStepIsJudgedAgainstTheStateInWhichItRuns() {
    DeployRequest.Builder request = stack.request(WEB);
    ServiceSpec api = mounting(spec("shop_api", "one"), Mount.Type.VOLUME, "shop_data");
    request.getSpecBuilder().addServices(after(api, Goal.RUNNING, "shop_web"));
    stack.start(request);
    stack.actAs(Permissions.of(new Principal("ci", Role.DEPLOYER, List.of("bank"), List.of())));

    stack.finish(State.FAILED);

    assertEquals(Map.of("shop_web", "one"), stack.images());
    assertTrue(stack.stored().getFailures(0).getProgress().getMessage().contains("role deployer"));
  }

  @ParameterizedTest
  @CsvSource({"DEPLOYER,false", "DEPLOYER,true", "ADMIN,false", "ADMIN,true"})
  void removingAUserCancelsItsWaitingDeploy(Role role, boolean nameIsReused) {
    stack.actAs(Permissions.of(new Principal("ci", role, List.of(STACK), List.of())));
    DeployRequest.Builder request = stack.request(WEB);
    request.getSpecBuilder().addServices(after(spec("shop_api", "one"), Goal.RUNNING, "shop_web"));
    stack.start(request);
    stack.cluster.advanceTime(Duration.ofSeconds(1));
    stack.cluster.apply(new Change.Remove(StoredKinds.USERS, "ci"));
    if (nameIsReused) {
      stack.actAs(stack.caller);
    }
    stack.finish(State.FAILED);
    assertTrue(stack.stored().getCancelled());

    assertEquals(Map.of("shop_web", "one"), stack.images());
  }

  @ParameterizedTest
  @CsvSource({"DEPLOYER,1", "ADMIN,0"})
  void changeOfAnotherUserWakesOnlyADeployersDeploy(Role role, int expected) {
    stack.actAs(Permissions.of(new Principal("ops", role, List.of(STACK), List.of())));
    stack.start(stack.request(WEB));
    Snapshot before = stack.snapshot();
    Snapshot.Step step =
        before.apply(
            before.index() + 1, before.at(), List.of(new Change.Remove(StoredKinds.USERS, "ci")));

    List<DeployController.StackKey> woken = new ArrayList<>();
    new DeployController().wake(step.snapshot(), step.delta(), woken::add);
    assertEquals(expected, woken.size());
  }

  @Test
  void anAutomaticRollbackRestoresNoPrivileges() {
    stack.caller = Permissions.ALL;
    stack.deploy(stack.request(PRIVILEGED));
    stack.caller = CI;

    stack.start(stack.guarded(spec("shop_web", BROKEN)));
    stack.finish(State.FAILED);

    assertEquals(0, stack.service("shop_web").spec().getTask().getContainer().getMountsCount());
  }

  @Test
  void aDeployDropsTheCredentialsOfAnotherRegistry() {
    DeployRequest.Builder first = stack.request(spec("shop_web", "a.example/web"));
    first.getSpecBuilder().getServicesBuilder(0).setRegistryAuth("stored");
    stack.deploy(first);
    stack.deploy(stack.request(spec("shop_web", "b.example/web")));
    assertFalse(stack.service("shop_web").spec().getTask().getContainer().hasPullOptions());
  }

  @ParameterizedTest
  @CsvSource({"sh*, false", "sh*, true", "*, true"})
  void anExternalSecretIsNoMemberOfTheStack(String stacks, boolean createdWithLabel) {
    Permissions user = deployerOf(stacks);
    stack.actAs(user);
    Map<String, String> labels = createdWithLabel ? Map.of(StackLabel.KEY, STACK) : Map.of();
    stack.cluster.accept(user.guard(SecretControl.create(newSecret("shop_password", labels))));
    for (ServiceSpec service : List.of(WEB, spec("shop_api", "one"))) {
      DeployRequest.Builder request =
          stack.request(secret(secret(service, "shop_password"), "shop_key"));
      addSecret(request, "shop_key", "y");
      stack.deploy(request);
    }
    assertEquals(
        Map.of("shop_password", "", "shop_key", STACK),
        stack.snapshot().secrets().stream()
            .collect(
                Collectors.toMap(each -> each.name(), each -> StackLabel.of(each.annotations()))));
  }

  @ParameterizedTest
  @CsvSource({"*, tls, shop", "*, shop_tls, ''", "shop, blog_key, blog", "shop, blog_key, shop"})
  void theFormerStackLabelGivesNoOtherNames(String stacks, String name, String former) {
    stack.actAs(deployerOf(stacks));
    var create = SecretControl.create(newSecret(name, Map.of(StackLabel.FORMER_KEY, former)));
    var context =
        new Decision.Context(stack.cluster.now(), stack.snapshot().index() + 1, () -> "id");
    Verdict<?> verdict = deployerOf(stacks).guard(create).decide(stack.snapshot(), context);
    assertEquals(
        Rejection.Kind.PERMISSION_DENIED,
        assertInstanceOf(Verdict.Rejected.class, verdict).rejection().kind());
  }

  private static Permissions deployerOf(String stacks) {
    return Permissions.of(new Principal("ci", Role.DEPLOYER, List.of(stacks), List.of()));
  }

  private static CreateSecretRequest newSecret(String name, Map<String, String> labels) {
    CreateSecretRequest.Builder create = CreateSecretRequest.newBuilder();
    create
        .getSpecBuilder()
        .setData(ByteString.copyFromUtf8("x"))
        .getAnnotationsBuilder()
        .setName(name)
        .putAllLabels(labels);
    return create.build();
  }

  @Test
  void aViewerReadsThatADeployFailedButNotWhatTheTasksErrorQuotes() {
    stack.start(stack.guarded(WEB));
    stack.cluster.advanceTime(Duration.ofSeconds(1));
    stack.cluster.apply(
        Change.AdvanceTask.report(
            stack.cluster.tasks().getFirst().id(),
            TaskStatus.of(TaskState.FAILED, stack.cluster.now(), "")
                .withErr("cannot run -phunter2")));
    stack.cluster.advanceTime(DeployFixture.TIMEOUT.multipliedBy(2));
    DeployStatus status = stack.status("");

    String seen =
        new ResponseFilter(new Principal("v", Role.VIEWER, Map.of()), stack.snapshot())
            .apply(Role.VIEWER, status)
            .toString();

    assertTrue(status.toString().contains("hunter2"), status::toString);
    assertTrue(seen.contains("FAILED") && !seen.contains("hunter2"), seen);
  }
}
