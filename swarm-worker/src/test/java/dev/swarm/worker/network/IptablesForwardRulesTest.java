package dev.swarm.worker.network;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.junit.jupiter.api.Test;

final class IptablesForwardRulesTest {
  private static final String OWN_CHAIN =
      """
      -N SWARM-FORWARD
      -A SWARM-FORWARD -o swing0 -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT
      -A SWARM-FORWARD -i swing0 -m conntrack --ctstate RELATED,ESTABLISHED,DNAT -j ACCEPT
      -A SWARM-FORWARD -i swing0 -j ACCEPT
      """;

  private static IptablesForwardRules given(String listing) {
    return new IptablesForwardRules(listing.lines().toList());
  }

  @Test
  void withoutEngineChainsTheJumpPrecedesARuleThatRejectsEverything() {
    IptablesForwardRules rules = given("-P FORWARD ACCEPT\n-A FORWARD -j REJECT");

    assertEquals((OWN_CHAIN + "-I FORWARD 1 -j SWARM-FORWARD").lines().toList(), rules.install());
    assertFalse(rules.isEngineActive());
  }

  @Test
  void installDeletesAnOlderReleasesAcceptRulesButKeepsCustomRules() {
    String listing =
        """
        -N DOCKER-USER
        -A FORWARD -j DOCKER-USER
        -A FORWARD -j DOCKER-FORWARD
        -A FORWARD -j ufw-reject-forward
        -A FORWARD -o swing0 -j ACCEPT
        -A DOCKER-USER -i swing0 -j ACCEPT
        -A DOCKER-USER -s 192.0.2.1/32 -o swing0 -j ACCEPT
        """;
    String changes =
        """
        -I FORWARD 3 -j SWARM-FORWARD
        -D FORWARD -o swing0 -j ACCEPT
        -D DOCKER-USER -i swing0 -j ACCEPT
        """;

    assertEquals((OWN_CHAIN + changes).lines().toList(), given(listing).install());
  }

  @Test
  void jumpPlacedBeforeDockerUserChainIsMoved() {
    assertEquals(
        List.of("-D FORWARD -j SWARM-FORWARD", "-I FORWARD 2 -j SWARM-FORWARD"),
        given(OWN_CHAIN + "-A FORWARD -j SWARM-FORWARD\n-A FORWARD -j DOCKER-USER").install());
  }

  @Test
  void jumpIsMovedAheadOfDockerBridgeRulesButNotOfCustomRules() {
    String listing =
        OWN_CHAIN
            + """
            -A FORWARD -j DOCKER-USER
            -A FORWARD -j DOCKER-ISOLATION-STAGE-1
            -A FORWARD %s
            -A FORWARD -j SWARM-FORWARD
            """;

    assertEquals(
        List.of("-D FORWARD -j SWARM-FORWARD", "-I FORWARD 3 -j SWARM-FORWARD"),
        given(listing.replace("%s", "-o br-1 -j DOCKER")).install());
    assertEquals(List.of(), given(listing.replace("%s", "-s 192.0.2.1/32 -j DROP")).install());
  }

  @Test
  void dockerUserChainAppliesEvenBeforeDockerHasStarted() {
    assertEquals(
        List.of(
            "-N SWARM-FORWARD",
            "-A SWARM-FORWARD -i swing0 -j DOCKER-USER",
            "-A SWARM-FORWARD -o swing0 -j DOCKER-USER"),
        given("-N DOCKER-USER").install().subList(0, 3));
  }

  @Test
  void removeDeletesOnlyTheSwarmForwardChainAndItsJump() {
    assertEquals(
        List.of("-D FORWARD -j SWARM-FORWARD", "-F SWARM-FORWARD", "-X SWARM-FORWARD"),
        given(OWN_CHAIN + "-A FORWARD -j DOCKER-USER\n-A FORWARD -j SWARM-FORWARD").remove());
    assertEquals(List.of(), given("-A FORWARD -j DOCKER-USER").remove());
  }
}
