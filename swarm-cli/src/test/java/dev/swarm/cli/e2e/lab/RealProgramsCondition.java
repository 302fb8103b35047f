package dev.swarm.cli.e2e.lab;

import java.util.List;

final class RealProgramsCondition extends HostsCondition {
  RealProgramsCondition() {
    super(
        List.of(
            "traefik",
            "restic",
            "caddy",
            "pebble",
            "rclone",
            "ssh",
            "nginx",
            "curl",
            RealImages.postgresServer().toString()));
  }
}
