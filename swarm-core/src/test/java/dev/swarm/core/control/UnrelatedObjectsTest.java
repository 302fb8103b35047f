package dev.swarm.core.control;

import static dev.swarm.core.stage.ServiceSpecFixtures.network;
import static dev.swarm.core.stage.ServiceSpecFixtures.replicated;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.control.network.NetworkControl;
import dev.swarm.core.control.secret.SecretControl;
import dev.swarm.core.model.spec.StackLabel;
import dev.swarm.core.stage.ClusterFixture;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.ReadCounter;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.CreateSecretRequest;
import docker.swarmkit.v1.ListNetworksRequest;
import docker.swarmkit.v1.ListSecretsRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.RemoveNetworkRequest;
import docker.swarmkit.v1.RemoveSecretRequest;
import docker.swarmkit.v1.ServiceSpec;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks, by counting reads, that a request for a secret or network reads no unrelated objects. */
final class UnrelatedObjectsTest {
  @Test
  void secretsAreListedByNameAndByStack() {
    ListSecretsRequest.Builder byName = ListSecretsRequest.newBuilder();
    byName.getFiltersBuilder().addNames("o0").addNames("o0").addNames("O1").addNames("missing");
    ListSecretsRequest.Builder byStack = ListSecretsRequest.newBuilder();
    byStack.getFiltersBuilder().putLabels(StackLabel.KEY, "o0");
    for (ListSecretsRequest request : List.of(byName.build(), byStack.build())) {
      assertSameReads(
          state -> assertEquals(1, SecretControl.list(state, request).getSecretsCount()));
    }
  }

  @Test
  void networksAreListedByNameAndByStack() {
    ListNetworksRequest.Builder byName = ListNetworksRequest.newBuilder();
    byName.getFiltersBuilder().addNames("o0").addNames("o0").addNames("O1").addNames("missing");
    ListNetworksRequest.Builder byStack = ListNetworksRequest.newBuilder();
    byStack.getFiltersBuilder().putLabels(StackLabel.KEY, "o0");
    for (ListNetworksRequest request : List.of(byName.build(), byStack.build())) {
      assertSameReads(
          state -> assertEquals(1, NetworkControl.list(state, request).getNetworksCount()));
    }
  }

  @Test
  void removalOfASecretFindsItsUsers() {
    assertSameReads(state -> {
      String id = Lookups.named(state.secrets(), "o0").orElseThrow().id();
      assertInUse(
          state, SecretControl.remove(RemoveSecretRequest.newBuilder().setSecretId(id).build()));
    });
  }

  @Test
  void removalOfANetworkFindsItsUsersInAnyCase() {
    assertSameReads(state ->
        assertInUse(
            state, NetworkControl.remove(RemoveNetworkRequest.newBuilder().setName("o0").build())));
  }

  private static void assertInUse(Snapshot state, Decision<?> removal) {
    Verdict<?> verdict =
        removal.decide(state, new Decision.Context(state.at(), state.index() + 1, () -> "id"));
    String message = assertInstanceOf(Verdict.Rejected.class, verdict).rejection().message();
    assertTrue(message.endsWith("'o0' is in use by the following service: o0"), message);
  }

  private static void assertSameReads(Consumer<Snapshot> request) {
    assertEquals(reads(stacks(5), request), reads(stacks(50), request));
  }

  /** Omits the reads that build an index at its first use. */
  private static long reads(Snapshot state, Consumer<Snapshot> request) {
    return ReadCounter.count(state, request.andThen(request)) - ReadCounter.count(state, request);
  }

  /** Returns a state in which each stack has a secret, a network, and a service that uses both. */
  private static Snapshot stacks(int count) {
    ClusterFixture cluster = new ClusterFixture();
    cluster.cluster(FeatureLevel.known(), 5);
    for (int i = 0; i < count; i++) {
      String name = "o" + i;
      Annotations annotations =
          Annotations.newBuilder().setName(name).putLabels(StackLabel.KEY, name).build();
      var _ = cluster.network(NetworkSpec.newBuilder().setAnnotations(annotations).build());
      CreateSecretRequest.Builder secret = CreateSecretRequest.newBuilder();
      secret.getSpecBuilder().setAnnotations(annotations).setData(ByteString.copyFromUtf8("x"));
      String id = cluster.accept(SecretControl.create(secret.build())).getSecret().getId();
      ServiceSpec.Builder service = network(replicated(name, 0), "O" + i).toBuilder();
      service.getTaskBuilder().getContainerBuilder().addSecretsBuilder().setSecretId(id);
      var _ = cluster.service(service.build());
    }
    return cluster.snapshot();
  }
}
