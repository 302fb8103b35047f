package dev.swarm.manager.rpc.tls;

import java.util.Map;

/**
 * Access levels for the tests of the authorization rules. {@code GrpcAuthorizationTest} checks the
 * levels that a real manager registers.
 */
final class AccessFixture {
  static final Map<String, Access> LEVELS =
      Map.of(
          "docker.swarmkit.v1.CA", Access.MANAGER,
          "docker.swarmkit.v1.CA/GetRootCACertificate", Access.ANYONE,
          "docker.swarmkit.v1.NodeCA", Access.ANYONE,
          "docker.swarmkit.v1.Dispatcher", Access.NODE,
          "docker.swarmkit.v1.Control", Access.MANAGER,
          "docker.swarmkit.v1.Health", Access.LOG_MEMBER,
          "dev.swarm.v1.Raft", Access.LOG_MEMBER,
          "dev.swarm.v1.Managers", Access.MANAGER);

  private AccessFixture() {}
}
