package dev.swarm.manager.rpc.access;

import com.google.protobuf.Message;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.GetClusterResponse;
import docker.swarmkit.v1.ListClustersResponse;
import docker.swarmkit.v1.WatchGrpc;
import docker.swarmkit.v1.WatchMessage;
import io.grpc.MethodDescriptor;
import java.util.Set;
import java.util.stream.Stream;

/** Recognizes the reads that return the join tokens as a part of the cluster object. */
final class JoinTokenReads {
  private static final Set<String> METHODS =
      Set.of(
          ControlGrpc.getGetClusterMethod().getFullMethodName(),
          ControlGrpc.getListClustersMethod().getFullMethodName(),
          WatchGrpc.getWatchMethod().getFullMethodName());

  private JoinTokenReads() {}

  static boolean isPossible(MethodDescriptor<?, ?> method) {
    return METHODS.contains(method.getFullMethodName());
  }

  static boolean isIn(Message response) {
    Stream<Cluster> clusters =
        switch (response) {
          case GetClusterResponse one -> Stream.of(one.getCluster());
          case ListClustersResponse all -> all.getClustersList().stream();
          case WatchMessage events ->
              events.getEventsList().stream().map(event -> event.getObject().getCluster());
          default -> Stream.empty();
        };
    return clusters.anyMatch(cluster -> cluster.getRootCa().hasJoinTokens());
  }
}
