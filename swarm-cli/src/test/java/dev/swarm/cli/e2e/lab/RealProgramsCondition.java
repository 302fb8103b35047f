package dev.swarm.cli.e2e.lab;

import java.util.List;

/** Checks that the programs for {@link RealImages} are installed. */
final class RealProgramsCondition extends HostsCondition {
  RealProgramsCondition() {
    super(List.of("traefik", "nginx", "curl", RealImages.postgresServer().toString()));
  }
}
