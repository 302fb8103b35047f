package dev.swarm.cli.e2e.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;

/** Skips a test class on a machine without the libraries' oldest JDK, and fails it there in CI. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsJdk21.Condition.class)
public @interface NeedsJdk21 {
  /** By default, where {@code .ci/prepare} installs the JDK. */
  String HOME = System.getenv().getOrDefault("JDK21_HOME", "/opt/jdk21/lib/jvm");

  final class Condition extends ProgramsCondition {
    Condition() {
      super(List.of(HOME + "/bin/javac"));
    }
  }
}
