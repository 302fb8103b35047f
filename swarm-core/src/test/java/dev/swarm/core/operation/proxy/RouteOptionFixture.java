package dev.swarm.core.operation.proxy;

import static org.junit.jupiter.api.Assertions.assertThrows;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.revision.DataVersionControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.CanaryPolicy;
import dev.swarm.core.model.spec.DomainRoute;
import dev.swarm.core.model.spec.RouteOption;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.stage.ServiceSpecFixtures;
import dev.swarm.core.store.Change;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.RollbackAccess;
import dev.swarm.v1.RotateDataRequest;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.SecretSpec;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.TaskSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.function.Executable;

/** A swarm with the proxy, and the stack {@code shop} with the secret {@code shop_users}. */
final class RouteOptionFixture {
  /** Of the password "secret". */
  static final String HASH = "$2a$04$5aAgsBpmAlAhr3SMKzetfeLfZKKWwkJhILyR1LqPx6Wh4FPD0pWu6";

  final ClusterFixture cluster = new ClusterFixture();

  RouteOptionFixture() {
    cluster.historyLimit(5);
    var node = cluster.node(cluster.makeNativeNode(cluster.node("a")));
    var description = node.description().toBuilder();
    description.getEngineBuilder().addPluginsBuilder().setType("Log").setName("json-file");
    cluster.apply(new Change.PutNode(node.withDescription(description.build())));
    cluster.network(
        NetworkSpec.newBuilder().setAnnotations(named("ingress")).setIngress(true).build());
    cluster.network(NetworkSpec.newBuilder().setAnnotations(named("shop")).build());
    SecretSpec users =
        SecretSpec.newBuilder()
            .setAnnotations(named("shop_users"))
            .setData(ByteString.copyFromUtf8("ann:" + HASH))
            .build();
    cluster.accept(SecretControl.create(CreateSecretRequest.newBuilder().setSpec(users).build()));
    cluster.accept(
        ProxyControl.enable(
            ProxySettings.getDefaultInstance(),
            AcmeAccount.newBuilder().setThumbprint("print").build()));
  }

  private static Annotations named(String name) {
    return Annotations.newBuilder().setName(name).build();
  }

  /** Each option is {@code KEY=VALUE}, without the labels' prefix. */
  ServiceSpec site(String name, String routes, String... options) {
    ServiceSpec.Builder spec =
        ServiceSpecFixtures.network(ServiceSpecFixtures.replicated("shop_" + name, 1), "shop")
            .toBuilder();
    spec.getAnnotationsBuilder()
        .putLabels(StackLabel.KEY, "shop")
        .putLabels(DomainRoute.LABEL, routes);
    for (String option : options) {
      String[] parts = option.split("=", 2);
      spec.getAnnotationsBuilder().putLabels(RouteOption.PREFIX + parts[0], parts[1]);
    }
    Secret users =
        cluster.snapshot().secrets().stream()
            .filter(secret -> secret.name().equals("shop_users"))
            .findAny()
            .orElseThrow();
    spec.getTaskBuilder()
        .getContainerBuilder()
        .addArgs(name)
        .addSecretsBuilder()
        .setSecretId(users.id())
        .setSecretName(users.name())
        .getFileBuilder()
        .setName("htpasswd")
        .setUid("0")
        .setGid("0");
    return spec.build();
  }

  /** Deploys a site with its certificates, and returns the warnings. */
  String serve(String name, String routes, String... options) {
    return serve(site(name, routes, options));
  }

  String serve(ServiceSpec spec) {
    String warnings = cluster.submit(spec);
    Instant now = cluster.now();
    for (String domain :
        DomainRoute.of(spec).stream().map(DomainRoute::domain).distinct().toList()) {
      cluster.accept(CertificateOrders.started(domain));
      cluster.accept(
          CertificateOrders.issued(
              domain,
              ProxyCatalog.plan(cluster.snapshot()).getSettings().getAcmeDirectory(),
              new SiteCertificate(new byte[] {1}, "leaf", now, now.plus(Duration.ofDays(90)))));
    }
    settle();
    return warnings;
  }

  /** Returns a site with another image. With {@code canary}, the old tasks keep running. */
  ServiceSpec version(int number, boolean canary, String routes, String... options) {
    ServiceSpec.Builder spec = site("web", routes, options).toBuilder();
    spec.getTaskBuilder().getContainerBuilder().setImage("web:" + number);
    if (canary) {
      spec.getAnnotationsBuilder().putLabels(CanaryPolicy.COUNT_LABEL, "1");
    }
    return spec.build();
  }

  /** Stores options without validating them, as an older leader does. */
  void store(String name, String routes, String... options) {
    serve(name, routes);
    store(site(name, routes, options));
  }

  /** Gives an existing service a spec without validating it. */
  void store(ServiceSpec spec) {
    Service old = cluster.snapshot().serviceNamed(spec.getAnnotations().getName()).orElseThrow();
    cluster.apply(
        new Change.PutService(
            old.withSpec(spec, old.endpoint(), old.specVersion(), Optional.empty())));
    settle();
  }

  Service service(String name) {
    return cluster.snapshot().serviceNamed("shop_" + name).orElseThrow();
  }

  /** Rolls the service {@code web} back, and returns the warnings. */
  String rollBack(RollbackAccess access) {
    var request =
        ClusterFixture.updateOf(service("web"))
            .setSpec(service("web").spec())
            .setRollback(UpdateServiceRequest.Rollback.PREVIOUS)
            .setRollbackAccess(access);
    List<String> warnings =
        cluster.accept(ServiceControl.update(request.build())).getWarningsList();
    settle();
    return String.join("\n", warnings);
  }

  /** Removes a service, and returns the warnings. */
  String remove(String name) {
    var request = RemoveServiceRequest.newBuilder().setServiceId(service(name).id().value());
    List<String> warnings =
        cluster.accept(ServiceControl.remove(request.build())).getWarningsList();
    settle();
    return String.join("\n", warnings);
  }

  /** Publishes a port of a site; {@code address} is empty for all addresses. */
  static ServiceSpec publish(ServiceSpec site, String address, int published, int target) {
    ServiceSpec.Builder spec = site.toBuilder();
    spec.getEndpointBuilder()
        .addPortsBuilder()
        .setHostIp(address)
        .setPublishedPort(published)
        .setTargetPort(target);
    return spec.build();
  }

  /** Returns the message with which the leader refuses a request. */
  static String refusal(Executable request) {
    return String.valueOf(assertThrows(AssertionError.class, request).getMessage());
  }

  void maintain(String domain, String message) {
    switchPage(MaintenancePageRequest.newBuilder().setDomain(domain).setMessage(message));
  }

  void switchPage(MaintenancePageRequest.Builder request) {
    cluster.accept(ProxyControl.updateMaintenancePage(request.build()));
    settle();
  }

  void rotate(String users) {
    cluster.accept(
        DataVersionControl.rotate(
            RotateDataRequest.newBuilder()
                .setKind(DataKind.DATA_KIND_SECRET)
                .setName("shop_users")
                .setData(ByteString.copyFromUtf8(users))
                .build()));
    settle();
  }

  void settle() {
    for (int i = 0; i < 4; i++) {
      cluster.run();
      cluster.accept(ProxyDeployment.update());
    }
  }

  TaskSpec proxy() {
    return ProxyCatalog.service(cluster.snapshot()).orElseThrow().spec().getTask();
  }

  String config() {
    String id = proxy().getContainer().getConfigs(0).getConfigId();
    return cluster.snapshot().configs().find(id).orElseThrow().data().toStringUtf8();
  }

  /** Returns the data of all the proxy's secrets that hold password hashes. */
  String hashes() {
    return cluster.snapshot().secrets().stream()
        .filter(secret -> ProxyCatalog.isManaged(secret.annotations()))
        .map(secret -> secret.data().toStringUtf8())
        .filter(data -> data.contains("$2"))
        .collect(Collectors.joining());
  }
}
