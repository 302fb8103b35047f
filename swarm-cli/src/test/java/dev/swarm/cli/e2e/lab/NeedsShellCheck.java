package dev.swarm.cli.e2e.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;

/** Skips a test on a machine without ShellCheck, and fails it there in CI. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsShellCheck.Condition.class)
public @interface NeedsShellCheck {
  final class Condition extends ProgramsCondition {
    Condition() {
      super(List.of("shellcheck"));
    }
  }
}
