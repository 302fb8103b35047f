package dev.swarm.core.auth.permission;

import static org.junit.jupiter.api.Assertions.*;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.user.UserSpecs;
import dev.swarm.core.control.ControlApiFixture;
import dev.swarm.core.control.network.NetworkControl;
import dev.swarm.core.control.secret.ConfigControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.User;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.CreateConfigRequest;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.function.Executable;

/** A cluster in which the deployer {@code ci} operates the stack {@code shop}. */
final class DeployerFixture {
  static final Principal CI = new Principal("ci", Role.DEPLOYER, List.of("shop"), List.of("proxy"));
  static final Permissions DEPLOYER = Permissions.of(CI);

  final ControlApiFixture api = new ControlApiFixture();

  DeployerFixture() {
    api.cluster();
    api.addIngress();
  }

  static Annotations named(String name, String stack) {
    Annotations.Builder annotations = Annotations.newBuilder().setName(name);
    return (stack.isEmpty() ? annotations : annotations.putLabels(StackLabel.KEY, stack)).build();
  }

  static ServiceSpec service(String stack, String name, Consumer<ServiceSpec.Builder> edit) {
    return ControlApiFixture.spec(
        name, spec -> edit.accept(spec.setAnnotations(named(name, stack))));
  }

  static ServiceSpec web(Consumer<ServiceSpec.Builder> edit) {
    return service("shop", "shop_web", edit);
  }

  static Mount.Builder mount(ServiceSpec.Builder spec, Mount.Type type, String source) {
    return spec.getTaskBuilder()
        .getContainerBuilder()
        .addMountsBuilder()
        .setType(type)
        .setSource(source)
        .setTarget("/data");
  }

  static Decision<?> create(ServiceSpec spec) {
    return ServiceControl.create(ControlApiFixture.createRequest(spec));
  }

  Decision<?> update(String name, Consumer<ServiceSpec.Builder> edit) {
    return ServiceControl.update(api.updateRequest(name, edit));
  }

  String secret(String name, String stack) {
    CreateSecretRequest.Builder request = CreateSecretRequest.newBuilder();
    request
        .getSpecBuilder()
        .setAnnotations(named(name, stack))
        .setData(ByteString.copyFromUtf8("x"));
    return api.accept(SecretControl.create(request.build())).getSecret().getId();
  }

  String config(String name, String stack) {
    CreateConfigRequest.Builder request = CreateConfigRequest.newBuilder();
    request
        .getSpecBuilder()
        .setAnnotations(named(name, stack))
        .setData(ByteString.copyFromUtf8("x"));
    return api.accept(ConfigControl.create(request.build())).getConfig().getId();
  }

  String network(String name, String stack) {
    CreateNetworkRequest.Builder request = CreateNetworkRequest.newBuilder();
    request.getSpecBuilder().setAnnotations(named(name, stack));
    return api.accept(NetworkControl.create(request.build())).getNetwork().getId();
  }

  /** Stores a deployer, whose stacks then reserve their names. */
  Permissions user(String name, Map<Grant, List<String>> grants) {
    Principal user = new Principal(name, Role.DEPLOYER, grants);
    api.apply(
        new Change.Put<>(
            StoredKinds.USERS,
            new User(Meta.NONE, UserSpecs.of(user), api.now.plusSeconds(3600), "", "")));
    return Permissions.of(user);
  }

  Permissions team(String stack) {
    return user(
        "team" + stack.replace('*', 'x'),
        Map.of(Grant.STACK, List.of(stack), Grant.NETWORK, List.of("proxy")));
  }

  void allowed(Decision<?> request) {
    api.accept(DEPLOYER.guard(request));
  }

  void denied(String naming, Decision<?> request) {
    assertDenial(naming, api.reject(DEPLOYER.guard(request)));
  }

  static void deniedCheck(String naming, Executable check) {
    assertDenial(naming, assertThrows(Rejection.RejectedException.class, check).rejection());
  }

  private static void assertDenial(String naming, Rejection rejection) {
    String message = rejection.message();
    assertEquals(Rejection.Kind.PERMISSION_DENIED, rejection.kind(), message);
    assertTrue(message.contains("role deployer") && message.contains(naming), message);
  }
}
