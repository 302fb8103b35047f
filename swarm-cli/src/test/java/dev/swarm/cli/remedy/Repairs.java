package dev.swarm.cli.remedy;

import dev.swarm.core.report.health.ProblemKind;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a test of a {@link RemedyScenario} that causes these problems, and ends them by following
 * their printed remedies.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Repairs {
  ProblemKind[] value();
}
