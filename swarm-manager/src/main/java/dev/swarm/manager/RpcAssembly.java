package dev.swarm.manager;

import dev.swarm.core.control.node.CertificateStanding;
import dev.swarm.manager.dispatcher.DispatcherService;
import dev.swarm.manager.rpc.api.ControlSettings;
import dev.swarm.manager.rpc.edge.DirectCalls;
import dev.swarm.manager.rpc.edge.Edge;
import dev.swarm.manager.rpc.edge.NodeAddresses;
import dev.swarm.manager.rpc.edge.RemoteLog;
import dev.swarm.manager.rpc.tls.Authority;
import dev.swarm.manager.rpc.tls.OpenCalls;
import dev.swarm.manager.rpc.tls.P521NodeDetector;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Connects a manager's gRPC services to their authorization and limits, and opens the servers. */
final class RpcAssembly {
  private final ManagerComponents parts;

  RpcAssembly(ManagerComponents parts) {
    this.parts = parts;
  }

  GrpcServers open() throws IOException {
    return serve(services());
  }

  /** Registers every gRPC service that this manager serves. */
  private List<GrpcService> services() {
    NodeServices nodes = new NodeServices(parts.context, parts.dispatcher, parts.log);
    List<GrpcService> services = new ArrayList<>(nodes.forAgents(parts.options, parts.broker));
    services.addAll(
        nodes.forManagers(
            parts.health,
            parts.images.storage(),
            parts.checkups.own(),
            parts.membership.coldStart()));
    ApiServices api =
        new ApiServices(
            parts.context,
            controlSettings(),
            parts.dispatcher,
            parts.log,
            parts.voters,
            parts.measured,
            parts.watch,
            parts.broker,
            parts.execs,
            parts.volumes,
            parts.backups,
            parts.proxy,
            parts.stateConditionNotifier::when,
            parts.images,
            parts.checkups.cluster(),
            parts.alerts,
            parts.secrets,
            parts.threads.portCalls);
    services.addAll(api.all());
    services.addAll(nodes.forRaft(parts.membership.roles()));
    return services;
  }

  private GrpcServers serve(List<GrpcService> services) throws IOException {
    Authority authority =
        new Authority(
                parts.options.identity().current().clusterId(),
                certificate -> CertificateStanding.of(parts.control.snapshot(), certificate),
                GrpcService.accessOf(services),
                parts::leads)
            .withUsers(parts.users)
            .reportingRefusedManagers(parts.checkups.own().rivalLeaders()::refused);
    OpenCalls calls = new OpenCalls(authority, parts.threads.blocking);
    parts.control.listen(calls);
    P521NodeDetector p521Nodes = new P521NodeDetector();
    parts.control.listen(p521Nodes);
    NodeAddresses nodeAddresses = new NodeAddresses();
    parts.control.listen(nodeAddresses);
    DirectCalls directCalls =
        new DirectCalls(
            DispatcherService.frequentMethods(parts.dispatcher),
            (session, method) ->
                parts.leads() ? authority.authorizedNode(session, method) : Optional.empty());
    Edge edge =
        new Edge(
            nodeAddresses,
            parts.threads.portCalls,
            parts.context.clock(),
            new RemoteLog(),
            directCalls,
            parts.users::accepts);
    return GrpcServers.open(
        parts.options,
        parts.localName,
        services,
        parts.gate,
        authority,
        calls,
        parts.control::snapshot,
        edge,
        p521Nodes,
        parts.lineage);
  }

  private ControlSettings controlSettings() {
    return new ControlSettings(
        parts.voters::status,
        parts.secrets,
        parts.voters,
        parts.control::setAside,
        parts.threads.blocking);
  }
}
