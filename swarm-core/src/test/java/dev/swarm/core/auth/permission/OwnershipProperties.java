package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.named;
import static dev.swarm.core.auth.permission.DeployerFixture.service;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.control.network.NetworkControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.SecretSpec;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Function;
import java.util.function.Predicate;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Two teams compete for the same few names, while an administrator runs services beside them. */
class OwnershipProperties {
  private static final List<String> NAMES =
      List.of("web", "eu_web", "shop_web", "shop_eu_web", "shop_db_data", "bank_web");

  private enum Kind {
    SERVICE,
    SECRET,
    NETWORK,
    VOLUME,
    CONFLICT
  }

  /** A request without a stack is the administrator's. */
  private record Request(String stack, Kind kind, String name) {
    Decision<?> decision() {
      String own = (stack.isEmpty() ? "" : stack + "_") + kind + NAMES.indexOf(name);
      return switch (kind) {
        case SERVICE ->
            DeployerFixture.create(
                service(
                    stack,
                    stack.isEmpty() ? name : stack + "_" + name,
                    DeployerRulesTest.network("proxy", name)));
        case SECRET ->
            SecretControl.create(
                CreateSecretRequest.newBuilder()
                    .setSpec(
                        SecretSpec.newBuilder()
                            .setAnnotations(named(name, ""))
                            .setData(ByteString.copyFromUtf8("x")))
                    .build());
        case NETWORK ->
            NetworkControl.create(
                CreateNetworkRequest.newBuilder()
                    .setSpec(NetworkSpec.newBuilder().setAnnotations(named(name, "")))
                    .build());
        case VOLUME -> DeployerFixture.create(service(stack, own, DeployerRulesTest.volume(name)));
        case CONFLICT ->
            DeployerFixture.create(
                service(
                    stack,
                    own,
                    spec ->
                        spec.getAnnotationsBuilder()
                            .putLabels(
                                "dev.swarm.conflicts", name.equals("web") ? "shop_*" : name)));
      };
    }
  }

  @Property(tries = 60)
  void permissionsDependNeitherOnTheOrderOfRequestsNorOnOtherRequests(@ForAll long seed) {
    Random random = new Random(seed);
    List<String> stacks = List.of("shop", random.nextBoolean() ? "shop_eu" : "bank");
    List<Request> requests = new ArrayList<>(List.of(new Request("", Kind.SERVICE, "web")));
    for (String name : NAMES) {
      requests.add(new Request("", Kind.VOLUME, name));
      for (Kind kind : Kind.values()) {
        stacks.forEach(stack -> requests.add(new Request(stack, kind, name)));
      }
    }
    Collections.shuffle(requests, random);
    DeployerFixture cluster = new DeployerFixture();
    cluster.network("proxy", "");
    Map<String, Permissions> callers = new HashMap<>();
    stacks.forEach(stack -> callers.put(stack, cluster.team(stack)));
    Function<Request, Decision<?>> guarded =
        request -> callers.getOrDefault(request.stack(), Permissions.ALL).guard(request.decision());
    Predicate<Request> isAccepted =
        request -> cluster.api.decide(guarded.apply(request)) instanceof Verdict.Accepted<?>;
    List<Request> acceptedAlone = requests.stream().filter(isAccepted).toList();

    for (Request request : requests) {
      assertEquals(acceptedAlone.contains(request), isAccepted.test(request), request::toString);
      if (acceptedAlone.contains(request)) {
        cluster.api.accept(guarded.apply(request));
      }
    }

    for (Kind kind : List.of(Kind.SECRET, Kind.NETWORK, Kind.VOLUME)) {
      assertTrue(acceptedAlone.contains(new Request("shop", kind, "shop_db_data")));
      assertEquals(
          stacks.contains("shop_eu") ? List.of("shop_eu") : List.of("shop"),
          stacks.stream()
              .filter(stack -> acceptedAlone.contains(new Request(stack, kind, "shop_eu_web")))
              .toList());
    }
  }
}
