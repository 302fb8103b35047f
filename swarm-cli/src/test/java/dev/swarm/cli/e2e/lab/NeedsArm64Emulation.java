package dev.swarm.cli.e2e.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.junit.jupiter.api.extension.ExtendWith;

/** Skips a test class on a machine without the tools for an {@link Arm64Build}; fails it in CI. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(NeedsArm64Emulation.Condition.class)
public @interface NeedsArm64Emulation {
  final class Condition extends ProgramsCondition {
    Condition() {
      super(List.of("qemu-aarch64", "apt-get", "dpkg-deb", "readelf", "mvn"));
    }
  }
}
