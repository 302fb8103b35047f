package dev.swarm.cli.e2e.lab;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.extension.ExtendWith;

/** Skips a test class on a machine that cannot run a {@link VirtualMachine}, or fails it in CI. */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@EnabledOnOs(architectures = "amd64")
@ExtendWith(NeedsVirtualMachine.Condition.class)
public @interface NeedsVirtualMachine {
  final class Condition extends HostsCondition {
    Condition() {
      super(
          List.of("qemu-system-x86_64", "depmod", "apt-get", "ip", "nft", "conntrack", "tcpdump"));
    }
  }
}
