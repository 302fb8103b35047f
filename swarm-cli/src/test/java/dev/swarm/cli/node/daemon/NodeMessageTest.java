package dev.swarm.cli.node.daemon;

import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.cli.node.daemon.InProcessNodes.TestNode;
import dev.swarm.cli.remedy.MessageCase;
import dev.swarm.cli.remedy.Terminal;
import dev.swarm.testing.FreePorts;
import docker.swarmkit.v1.NodeRole;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Follows the advice of errors and notes about membership, locks and users, on real nodes. */
class NodeMessageTest extends NodeRemedyScenario implements Terminal {
  private final Map<String, TestNode> named = new HashMap<>();

  static Stream<MessageCase> cases() {
    return MessageCase.Table.NODES.cases();
  }

  @ParameterizedTest
  @MethodSource("cases")
  void adviceWorks(MessageCase test) {
    named.put(manager.name, manager);
    test.play(this, folder);
  }

  @Override
  public void arrange(String step, Map<String, String> variables) {
    String[] words = step.split(" ", 2);
    String name = words[1];
    switch (words[0]) {
      case "port" -> variables.put(name, String.valueOf(FreePorts.port()));
      case "address" -> variables.put(name, node(name).address());
      case "on" -> logInTo(node(name));
      case "worker" -> node(name).join(manager, NodeRole.WORKER);
      case "manager" -> {
        node(name).join(manager, NodeRole.MANAGER);
        assertTrue(await(() -> manager.hasManager(node(name))));
      }
      case "joining" -> startEndlessJoin(node(name));
      case "type" -> type(name);
      case "stop" -> node(name).close();
      case "restart" -> start(node(name));
      default -> throw new IllegalArgumentException("unknown step: " + step);
    }
  }

  @Override
  public boolean waitUntil(BooleanSupplier condition) {
    return await(condition);
  }

  private static void startEndlessJoin(TestNode node) {
    try {
      node.startJoinToUnreachableManager();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private TestNode node(String name) {
    return named.computeIfAbsent(
        name,
        _ -> {
          try {
            return nodes.node(name);
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        });
  }
}
