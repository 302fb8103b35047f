package dev.swarm.core.network.dns;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkEndpoint;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.network.view.RandomNetworkGenerator;
import dev.swarm.testing.SlowProperties;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

@SlowProperties
class DnsResolutionProperties {
  private static final NodeId SELF = RandomNetworkGenerator.node(0);

  private static List<String> names() {
    return Stream.of("s1", "s2", "s3", "alias0", "alias1", "alias2", "name1", "name4", "other")
        .flatMap(name -> Stream.of(name, "tasks." + name))
        .flatMap(name -> Stream.of(name, name + ".net1", name + ".ingress", name + ".nowhere"))
        .toList();
  }

  private static Question address(String name) {
    return new Question(name, Question.Kind.ADDRESS);
  }

  private interface Check {
    void of(String network, NetworkEndpoint asking, String name);
  }

  private static void everywhere(NetworkView view, Check check) {
    view.networks()
        .forEach((network, state) ->
            state.endpoints().values().stream()
                .filter(endpoint -> endpoint.node().equals(SELF))
                .forEach(asking -> names().forEach(name -> check.of(network, asking, name))));
  }

  @Property
  void answersHoldOnlyTheClientAndTheVipsAndServingTasksOfItsNetworks(
      @ForAll long seed, @ForAll int turn) {
    NetworkView view = new RandomNetworkGenerator(seed).view(1);
    Names names = Names.none(SELF).after(view);

    everywhere(
        view,
        (network, asking, name) -> {
          if (names.answer(network, asking.address(), address(name), turn)
              instanceof Answer.Addresses(List<Ipv4> given)) {
            assertTrue(allowed(view, asking).containsAll(given), () -> name + ": " + given);
            assertEquals(given.size(), new HashSet<>(given).size());
          }
        });
  }

  private static Set<Ipv4> allowed(NetworkView view, NetworkEndpoint asking) {
    Set<Ipv4> allowed = new HashSet<>();
    for (NetworkState state : view.networks().values()) {
      if (!state.shape().ingress() && state.endpoints().contains(asking.task())) {
        state.services().values().forEach(service -> service.virtualIp().ifPresent(allowed::add));
        state.endpoints().find(asking.task()).ifPresent(own -> allowed.add(own.address()));
        state.endpoints().values().stream()
            .filter(NetworkEndpoint::serves)
            .forEach(endpoint -> allowed.add(endpoint.address()));
      }
    }
    return allowed;
  }

  @Property
  void answerIsIndependentOfQueryNetworkAndLetterCase(@ForAll long seed) {
    NetworkView view = new RandomNetworkGenerator(seed).view(1);
    Names names = Names.none(SELF).after(view);

    everywhere(
        view,
        (network, asking, name) -> {
          Answer answer = names.answer(network, asking.address(), address(name), 0);
          view.networks()
              .forEach((other, state) ->
                  state
                      .endpoints()
                      .find(asking.task())
                      .filter(endpoint -> endpoint.node().equals(SELF))
                      .ifPresent(endpoint ->
                          assertEquals(
                              output(view, asking, answer),
                              output(
                                  view,
                                  asking,
                                  names.answer(
                                      other,
                                      endpoint.address(),
                                      address(name.toUpperCase(Locale.ROOT)),
                                      0)))));
        });
  }

  /**
   * Returns the answer without the network on which the query arrived. That network also chooses
   * among the client's own addresses.
   */
  private static Object output(NetworkView view, NetworkEndpoint asking, Answer answer) {
    boolean isOwnAddress =
        view.networks().values().stream()
            .flatMap(state -> state.endpoints().find(asking.task()).stream())
            .anyMatch(own -> answer.equals(new Answer.Addresses(List.of(own.address()))));
    if (isOwnAddress) {
      return asking.task();
    }
    return answer instanceof Answer.Elsewhere elsewhere ? elsewhere.networks() : answer;
  }

  @Property
  void rotationOffsetChangesOnlyTheAddressOrder(@ForAll long seed, @ForAll int turn) {
    NetworkView view = new RandomNetworkGenerator(seed).view(1);
    Names names = Names.none(SELF).after(view);

    everywhere(
        view,
        (network, asking, name) -> {
          Answer first = names.answer(network, asking.address(), address(name), 0);
          Answer later = names.answer(network, asking.address(), address(name), turn);
          if (first instanceof Answer.Addresses(List<Ipv4> some)
              && later instanceof Answer.Addresses(List<Ipv4> same)) {
            assertEquals(new HashSet<>(some), new HashSet<>(same));
            assertEquals(some.get(Math.floorMod(turn, some.size())), same.get(0));
          } else {
            assertEquals(first, later);
          }
        });
  }

  @Property
  void incrementalUpdateGivesSameAnswersAsFullRebuild(@ForAll long seed) {
    RandomNetworkGenerator views = new RandomNetworkGenerator(seed);
    NetworkView before = views.view(1);
    NetworkView view = views.view(2);
    Names names = Names.none(SELF).after(before).after(view);
    Names fresh = Names.none(SELF).after(view);

    everywhere(
        view,
        (network, asking, name) ->
            assertEquals(
                fresh.answer(network, asking.address(), address(name), 0),
                names.answer(network, asking.address(), address(name), 0)));
    view.networks()
        .forEach((network, state) ->
            state.endpoints().values().stream()
                .filter(endpoint -> endpoint.node().equals(SELF))
                .forEach(asking -> {
                  for (int host = 0; host < 256; host++) {
                    String name = host + ".1.0.10.in-addr.arpa";
                    Question who = new Question(name, Question.Kind.POINTER);
                    assertEquals(
                        fresh.answer(network, asking.address(), who, 0),
                        names.answer(network, asking.address(), who, 0));
                  }
                }));
  }
}
