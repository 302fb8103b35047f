package dev.swarm.cli.remedy;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Names the {@link AdvisingMessage messages} whose commands a test of a {@link RemedyScenario}
 * runs. The test fails unless it has received each of them, and has run one of its commands.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
public @interface Follows {
  String[] value();
}
