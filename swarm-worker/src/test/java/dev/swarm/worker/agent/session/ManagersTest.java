package dev.swarm.worker.agent.session;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ManagersTest {
  private final Managers managers = new Managers(List.of("a:1", "b:1", "c:1"));
  private final Random random = new Random(1);

  @Test
  void failedManagerIsTriedAgainOnlyAfterAllOthers() {
    List<String> tried = failAttempts(30, Set.of());
    for (int i = 0; i + 3 <= tried.size(); i++) {
      assertEquals(3, Set.copyOf(tried.subList(i, i + 3)).size(), tried.toString());
    }
  }

  @Test
  void unresponsiveManagerGetsNoTurnUnlessAllAreUnresponsive() {
    assertEquals(Set.of("b:1", "c:1"), Set.copyOf(failAttempts(10, Set.of("a:1"))));
    Set<String> all = Set.copyOf(managers.addresses());
    assertEquals(all, Set.copyOf(failAttempts(3, all)));
  }

  @Test
  void removedManagerIsNotTriedAgain() {
    managers.replace(Managers.at(List.of("c:1")));
    managers.observe("a:1", false);
    assertEquals(List.of("c:1", "c:1"), failAttempts(2, Set.of()));
  }

  private List<String> failAttempts(int count, Set<String> unresponsive) {
    List<String> tried = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      tried.add(managers.chooseInTurn(random, unresponsive).orElseThrow());
      managers.observe(tried.getLast(), false);
    }
    return tried;
  }
}
