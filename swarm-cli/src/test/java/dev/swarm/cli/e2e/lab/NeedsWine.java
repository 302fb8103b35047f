package dev.swarm.cli.e2e.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;

/** Skips a test class on a machine without Wine or MinGW, and fails it there in CI. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsWine.Condition.class)
public @interface NeedsWine {
  final class Condition extends ProgramsCondition {
    Condition() {
      super(List.of("wine", WindowsLaptop.COMPILER));
    }
  }
}
