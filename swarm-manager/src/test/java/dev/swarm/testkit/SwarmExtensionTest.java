package dev.swarm.testkit;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.swarm.worker.engine.SimpleEngine;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;

class SwarmExtensionTest {
  @RegisterExtension
  static final SwarmExtension SWARM =
      SwarmExtension.of(1, node -> SimpleEngine.of("noop", context -> {}));

  private final List<TestCluster> prepared = new ArrayList<>();

  @RegisterExtension
  final AfterTestExecutionCallback check = this::failureGetsDescriptionAndClusterCloses;

  @BeforeEach
  void prepare(TestCluster cluster) {
    prepared.add(cluster);
    cluster.addNode("extra").kill();
  }

  @RepeatedTest(2)
  void eachTestSharesANewClusterWithItsSetUp(TestCluster cluster) {
    assertSame(prepared.getFirst(), cluster);
    assertEquals(2, cluster.nodes().size());
  }

  private void failureGetsDescriptionAndClusterCloses(ExtensionContext context) {
    AssertionError failure = new AssertionError();
    SWARM.afterEach(
        (ExtensionContext)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {ExtensionContext.class},
                (_, method, arguments) ->
                    method.getName().equals("getExecutionException")
                        ? Optional.of(failure)
                        : method.invoke(context, arguments)));

    String text = String.valueOf(failure.getSuppressed()[0].getMessage());
    assertTrue(text.contains("node extra (killed)"), text);
    assertThrows(IllegalStateException.class, () -> prepared.getFirst().advance(Duration.ZERO));
  }
}
