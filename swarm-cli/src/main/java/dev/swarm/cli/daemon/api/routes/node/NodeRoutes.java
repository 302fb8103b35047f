package dev.swarm.cli.daemon.api.routes.node;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.daemon.api.routes.backend.PreviewReply;
import dev.swarm.cli.json.NodeJsonMappings;
import dev.swarm.v1.PreviewedOperation;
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
    UpdateNodeRequest.Builder request = updateRequest(apiExchange);
    Node current = swarm.node(apiExchange.variable("id"));
    var updated = swarm.control().updateNode(forNode(request, current));
    NodeRole role = request.getSpec().getDesiredRole();
    if (role != current.getSpec().getDesiredRole()) {
      roles.await(current, role);
    }
    apiExchange.replyWithWarnings(updated.getWarningsList());
  }

  public void previewUpdate(ApiExchange apiExchange) throws IOException {
    UpdateNodeRequest request =
        forNode(updateRequest(apiExchange), swarm.node(apiExchange.variable("id")));
    PreviewReply.send(apiExchange, swarm, PreviewedOperation.newBuilder().setUpdateNode(request));
  }

  private static UpdateNodeRequest.Builder updateRequest(ApiExchange apiExchange)
      throws IOException {
    return UpdateNodeRequest.newBuilder()
        .setSpec(apiExchange.body(NodeJsonMappings.NODE_SPEC, NodeSpec.class))
        .setNodeVersion(Version.newBuilder().setIndex(apiExchange.objectVersion("node")))
        .setKeepData(apiExchange.keepData())
        .setDockerClient(apiExchange.isFromDockerClient());
  }

  private static UpdateNodeRequest forNode(UpdateNodeRequest.Builder request, Node current) {
    // The JSON has no membership field, so keep the current value.
    request.getSpecBuilder().setMembership(current.getSpec().getMembership());
    return request.setNodeId(current.getId()).build();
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
