package dev.swarm.cli.e2e.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks tests that need simulated hosts with Docker Engine. On a machine that cannot run them they
 * are skipped with a message, or fail when {@code CI} is set.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(HostsCondition.class)
public @interface NeedsHosts {}
