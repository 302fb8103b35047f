package dev.swarm.cli.client.command.stack;

import dev.swarm.cli.json.DeployJsonMappings;
import dev.swarm.v1.DeployRequest;

/** Initializes the protobuf classes of a deploy on a second core, while the files are parsed. */
public final class DeployPreloader {
  private DeployPreloader() {}

  public static void start() {
    Thread.ofPlatform()
        .daemon()
        .start(() -> DeployJsonMappings.REQUEST.write(DeployRequest.getDefaultInstance()));
  }
}
