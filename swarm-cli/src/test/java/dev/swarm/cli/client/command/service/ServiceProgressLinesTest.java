package dev.swarm.cli.client.command.service;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;

class ServiceProgressLinesTest {
  @Test
  void missingBindSourceIsShownWithItsWholePath() {
    String error =
        "bind source path does not exist: /home/user/projects/customers/shop/config/nginx.conf";
    assertEquals(
        error, ServiceProgressLines.truncate("invalid mount config for type \"bind\": " + error));
  }
}
