package dev.swarm.testkit;

import dev.swarm.core.PublicApi;
import dev.swarm.worker.engine.Engine;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * A JUnit Jupiter extension that passes a new {@link TestCluster} to each test, and closes it
 * afterwards. The test's {@code BeforeEach} and {@code AfterEach} methods can receive the same
 * cluster. A test's failure includes the cluster's {@linkplain TestCluster#describe description}.
 * Tests may run in parallel.
 *
 * {@snippet :
 * @RegisterExtension
 * static final SwarmExtension SWARM = SwarmExtension.of(3, node -> new PollingEngine());
 *
 * @Test
 * void pollerRuns(TestCluster cluster) {
 *   cluster.client().services().create(spec).awaitRunning(ofSeconds(30));
 * }
 * }
 */
@PublicApi
public final class SwarmExtension implements ParameterResolver, AfterEachCallback {
  private final int workers;
  private final Function<TestNode, ? extends Engine> engines;

  private SwarmExtension(int workers, Function<TestNode, ? extends Engine> engines) {
    this.workers = workers;
    this.engines = engines;
  }

  /** Returns an extension whose clusters {@link TestCluster#start} creates with these arguments. */
  public static SwarmExtension of(int workers, Function<TestNode, ? extends Engine> engines) {
    return new SwarmExtension(workers, Objects.requireNonNull(engines, "engines"));
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public TestCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (context.getTestMethod().isEmpty()) {
      throw new ParameterResolutionException(
          "a TestCluster belongs to one test: declare it as a parameter of the test, or of a"
              + " BeforeEach or AfterEach method");
    }
    TestCluster cluster = store(context).get(this, TestCluster.class);
    if (cluster == null) {
      cluster = TestCluster.start(workers, engines);
      store(context).put(this, cluster);
    }
    return cluster;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    try (TestCluster cluster = store(context).remove(this, TestCluster.class)) {
      if (cluster != null) {
        context
            .getExecutionException()
            .ifPresent(failure -> failure.addSuppressed(new Description(cluster.describe())));
      }
    }
  }

  private static ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(ExtensionContext.Namespace.create(SwarmExtension.class));
  }

  private static final class Description extends Exception {
    private static final long serialVersionUID = 1;

    private Description(String text) {
      super(text, null, false, false);
    }
  }
}
