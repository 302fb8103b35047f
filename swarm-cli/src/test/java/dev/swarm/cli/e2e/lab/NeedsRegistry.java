package dev.swarm.cli.e2e.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;

/** Skips a test class on a machine without an image registry, and fails it there in CI. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsRegistry.Condition.class)
public @interface NeedsRegistry {
  final class Condition extends ProgramsCondition {
    Condition() {
      super(List.of("docker-registry", "curl"));
    }
  }
}
