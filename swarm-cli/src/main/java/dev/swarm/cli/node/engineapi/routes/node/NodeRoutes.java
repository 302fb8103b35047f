package dev.swarm.cli.node.engineapi.routes.node;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.json.NodeJsonMappings;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.cli.node.engineapi.http.QueryFilters;
import dev.swarm.cli.node.engineapi.routes.backend.LeaderGrpcClient;
import dev.swarm.v1.ReadmitNodeRequest;
import dev.swarm.v1.RecoveryGrpc;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.RemoveNodeRequest;
import docker.swarmkit.v1.UpdateNodeRequest;
import docker.swarmkit.v1.Version;
import java.io.IOException;
import java.util.Set;

/** Lists, inspects, updates, readmits and removes nodes under {@code /nodes}. */
public final class NodeRoutes {
  private static final Set<String> FILTERS =
      Set.of("name", "id", "label", "role", "membership", "node.label");

  private final LeaderGrpcClient swarm;
  private final RoleChangeWaiter roles;

  public NodeRoutes(LeaderGrpcClient swarm, RoleChangeWaiter roles) {
    this.swarm = swarm;
    this.roles = roles;
  }

  public void list(ApiExchange apiExchange) throws IOException {
    QueryFilters filters = QueryFilters.of(apiExchange, FILTERS);
    var wanted =
        ListNodesRequest.Filters.newBuilder()
            .addAllNamePrefixes(filters.get("name"))
            .addAllIdPrefixes(filters.get("id"))
            .putAllLabels(filters.pairs("label"))
            .putAllNodeLabels(filters.pairs("node.label"));
    filters.numbers("role", NodeRole.getDescriptor()).forEach(wanted::addRolesValue);
    filters
        .numbers("membership", NodeSpec.Membership.getDescriptor())
        .forEach(wanted::addMembershipsValue);
    var request = ListNodesRequest.newBuilder().setFilters(wanted).build();
    apiExchange.replyList(
        swarm.control().listNodes(request).getNodesList(), NodeJsonMappings.NODE::write);
  }

  public void inspect(ApiExchange apiExchange) throws IOException {
    apiExchange.reply(200, NodeJsonMappings.NODE.write(swarm.node(apiExchange.variable("id"))));
  }

  public void update(ApiExchange apiExchange) throws IOException {
    NodeSpec spec = apiExchange.body(NodeJsonMappings.NODE_SPEC, NodeSpec.class);
    long version = apiExchange.objectVersion("node");
    Node current = swarm.node(apiExchange.variable("id"));
    var updated =
        swarm
            .control()
            .updateNode(
                UpdateNodeRequest.newBuilder()
                    .setKeepData(apiExchange.keepData())
                    .setDockerClient(apiExchange.isFromDockerClient())
                    .setNodeId(current.getId())
                    .setNodeVersion(Version.newBuilder().setIndex(version))
                    // The JSON has no membership field, so keep the current value.
                    .setSpec(spec.toBuilder().setMembership(current.getSpec().getMembership()))
                    .build());
    if (spec.getDesiredRole() != current.getSpec().getDesiredRole()) {
      roles.await(current, spec.getDesiredRole());
    }
    apiExchange.replyWithWarnings(updated.getWarningsList());
  }

  public void readmit(ApiExchange apiExchange) throws IOException {
    String id = swarm.node(apiExchange.variable("id")).getId();
    String token =
        swarm
            .stub(RecoveryGrpc::newBlockingStub)
            .readmitNode(ReadmitNodeRequest.newBuilder().setNodeId(id).build())
            .getToken();
    apiExchange.reply(200, JsonNodeFactory.instance.objectNode().put("Token", token));
  }

  public void remove(ApiExchange apiExchange) throws IOException {
    String id = swarm.node(apiExchange.variable("id")).getId();
    var removed =
        swarm
            .control()
            .removeNode(
                RemoveNodeRequest.newBuilder()
                    .setKeepData(apiExchange.keepData())
                    .setNodeId(id)
                    .setForce(apiExchange.flag("force"))
                    .build());
    apiExchange.replyWithWarnings(removed.getWarningsList());
  }
}
