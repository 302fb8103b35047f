package dev.swarm.manager;

import dev.swarm.manager.tls.Access;
import java.util.Map;

/** Says who may call each of Swarm's own gRPC services. Calls to an unlisted service are denied. */
final class ServiceAccess {
  static final Map<String, Access> LEVELS =
      Map.ofEntries(
          Map.entry("dev.swarm.v1.Raft", Access.LOG_MEMBER),
          Map.entry("dev.swarm.v1.ManagerCheckup", Access.LOG_MEMBER),
          Map.entry("dev.swarm.v1.NodeUpdates", Access.NODE),
          Map.entry("dev.swarm.v1.AgentRequests", Access.NODE),
          Map.entry("dev.swarm.v1.Exec", Access.MANAGER),
          Map.entry("dev.swarm.v1.Managers", Access.MANAGER),
          Map.entry("dev.swarm.v1.ClusterCheckup", Access.MANAGER),
          Map.entry("dev.swarm.v1.Recovery", Access.MANAGER),
          Map.entry("dev.swarm.v1.Maintenance", Access.MANAGER),
          Map.entry("dev.swarm.v1.Stats", Access.MANAGER),
          Map.entry("dev.swarm.v1.Revisions", Access.MANAGER),
          Map.entry("dev.swarm.v1.Drains", Access.MANAGER),
          Map.entry("dev.swarm.v1.TaskMoves", Access.MANAGER),
          Map.entry("dev.swarm.v1.WhatIf", Access.MANAGER),
          Map.entry("dev.swarm.v1.Invitations", Access.MANAGER));

  private ServiceAccess() {}
}
