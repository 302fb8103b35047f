package dev.swarm.core.network.kernel;

import static dev.swarm.core.network.kernel.NetworkFixtures.HERE;
import static dev.swarm.core.network.kernel.NetworkFixtures.THERE;
import static dev.swarm.core.network.kernel.NetworkFixtures.endpoint;
import static dev.swarm.core.network.kernel.NetworkFixtures.facts;
import static dev.swarm.core.network.kernel.NetworkFixtures.network;
import static dev.swarm.core.network.kernel.NetworkFixtures.view;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.network.view.ClientAliases;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.Ipv4Prefix;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClientAliasRulesTest {
  @Test
  void onlyALocalTasksOwnSubnetsAreTranslated() {
    NetworkView view =
        view(
            network(0, endpoint(0, HERE, 0, 5), endpoint(0, THERE, 1, 6)),
            network(1, endpoint(1, HERE, 0, 7)),
            network(2, endpoint(2, THERE, 1, 7)));

    assertEquals(
        Set.of("10.0.0.5 . 10.0.1.0"),
        ClientAliasRules.of(view, facts().node()).usualPairs().keySet());
  }

  @Test
  void changeOnAnotherNetworkUpdatesTheIngressNamespace() {
    NetworkState ingress = network(0, endpoint(0, HERE, 0, 5));
    ChangedParts parts =
        ChangedParts.of(
            view(ingress, network(1)),
            facts(),
            view(ingress, network(1, endpoint(1, HERE, 0, 7))),
            facts());
    DesiredKernel desired = new DesiredKernel();

    assertTrue(
        KernelDifference.between(
                desired.of(parts.before(), facts()), desired.of(parts.after(), facts()))
            .contains(
                new KernelCommand.AddElement(
                    facts().namespaceOf(NetworkFixtures.INGRESS),
                    KernelNames.TABLE,
                    "usual_task_subnets",
                    "10.0.0.5 . 10.0.1.0",
                    "")));
  }

  @Test
  void newNetworkChangesNoRuleInTheIngressNamespace() {
    NetworkState ingress = network(0, endpoint(0, HERE, 0, 5));
    String namespace = facts().namespaceOf(NetworkFixtures.INGRESS);
    DesiredKernel desired = new DesiredKernel();

    List<KernelCommand> commands =
        KernelDifference.between(
            desired.of(view(ingress), facts()),
            desired.of(view(ingress, network(1, endpoint(1, HERE, 0, 7))), facts()));

    assertEquals(
        List.of(KernelCommand.AddElement.class),
        commands.stream()
            .filter(command -> command.namespace().equals(namespace))
            .map(Object::getClass)
            .toList());
  }

  @Test
  void onlyPrivateAddressesHaveAliases() {
    assertEquals(Ipv4.of("250.0.2.7"), ClientAliases.of(Ipv4.of("10.0.2.7")));
    assertEquals(ClientAliases.UNKNOWN, ClientAliases.of(Ipv4.of("26.0.2.7")));
    assertEquals(List.of(), ClientAliases.of(Ipv4Prefix.of("26.0.2.0/24")));
    assertEquals(
        "[250.0.0.0/8, 244.64.0.0/10, 252.16.0.0/12, 240.168.0.0/16]",
        ClientAliases.of(Ipv4Prefix.of("0.0.0.0/0")).toString());
  }
}
