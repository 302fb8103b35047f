package dev.swarm.cli.e2e.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Target;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Shares an expensive fixture between the tests of a class with the {@code PER_CLASS} lifecycle. A
 * test that passes must undo its changes to the fixture. A test that fails may have left any state,
 * so the next test gets a new fixture.
 */
public final class SharedFixture
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  /** Marks the set-up method. NullAway recognizes the annotation by its simple name. */
  @Target(ElementType.METHOD)
  public @interface Initializer {}

  public interface SetUp {
    void run(TestEnvironment environment) throws Exception;
  }

  private final String name;
  private final SetUp setUp;
  private final Deque<Runnable> closers = new ArrayDeque<>();
  private int built;

  /**
   * @param name the name of the log directory; a replacement fixture adds a number to it
   */
  public SharedFixture(String name, SetUp setUp) {
    this.name = name;
    this.setUp = setUp;
  }

  /** Adds an action that runs when the current fixture is closed, ahead of those added earlier. */
  public void onClose(Runnable closer) {
    closers.push(closer);
  }

  @Override
  public void beforeAll(ExtensionContext context) throws Exception {
    build();
  }

  @Override
  public void beforeEach(ExtensionContext context) throws Exception {
    if (closers.isEmpty()) {
      build();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (context.getExecutionException().isPresent()) {
      close();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close();
  }

  private void build() throws Exception {
    built++;
    TestEnvironment environment = TestEnvironment.open(built == 1 ? name : name + "-" + built);
    onClose(environment::close);
    setUp.run(environment);
  }

  private void close() {
    if (!closers.isEmpty()) {
      try {
        closers.pop().run();
      } finally {
        close();
      }
    }
  }
}
