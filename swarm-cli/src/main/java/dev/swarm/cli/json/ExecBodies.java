package dev.swarm.cli.json;

import java.util.List;
import java.util.Optional;

/** The parts of {@code POST /swarm/exec} that take the place of {@code Cmd}. */
public final class ExecBodies {
  private ExecBodies() {}

  /** A whole request for a forwarded connection. */
  public record PortForward(String target, Optional<String> node, ForwardedPort forward) {}

  public record ForwardedPort(int port, boolean checkOnly) {}

  /** A temporary container. An empty {@code cmd} stands for the image's own command. */
  public record DebugContainer(String image, List<String> cmd) {}
}
