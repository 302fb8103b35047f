package dev.swarm.worker;

import dev.swarm.core.base.level.FeatureLevel;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.host.Heap;
import dev.swarm.worker.agent.exec.ExecHandler;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.support.BootId;
import dev.swarm.worker.network.NetworkFollower;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeTLSInfo;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Builds the description with which this node registers. */
final class NodeDescriber {
  private final Supplier<String> hostname;
  private final Supplier<NodeTLSInfo> tlsInfo;
  private final Supplier<String> dataPathAddr;
  private final Supplier<List<NodeCondition>> conditions;
  private final NetworkFailureMonitor networkFailureMonitor;
  private final String softwareVersion;
  private final String bootId = BootId.read();
  private final boolean allowsExec;
  private volatile String describedHostname;

  NodeDescriber(Supplier<String> hostname, Worker.Builder options) {
    this.hostname = hostname;
    describedHostname = hostname.get();
    tlsInfo = options.tlsInfo;
    dataPathAddr = options.dataPathAddr;
    conditions = options.conditions;
    networkFailureMonitor =
        new NetworkFailureMonitor(
            options.dataPlane == null ? () -> "" : options.dataPlane::problem, options.clock);
    softwareVersion = options.softwareVersion;
    allowsExec = options.exec;
  }

  /** Templates use the name that the managers know, because they track volumes by it. */
  String describedHostname() {
    return describedHostname;
  }

  NodeDescription describe(EngineOffer offer, Optional<NetworkFollower> networks) {
    String name = hostname.get();
    if (!name.isEmpty()) {
      describedHostname = name;
    }
    EngineDescription described =
        offer
            .withConditions(networkFailureMonitor.conditions())
            .withConditions(conditions.get())
            .engine();
    return NodeDescription.newBuilder()
        .setHostname(describedHostname)
        .setPlatform(offer.platform())
        .setResources(offer.resources())
        .setEngine(allowsExec ? ExecHandler.advertise(described) : described)
        .setTlsInfo(tlsInfo.get())
        .setDataPathAddr(dataPathAddr.get())
        .addAllHostNetworks(networks.map(NetworkFollower::hostNetworks).orElse(List.of()))
        .setProgram(softwareVersion)
        .setBootId(bootId)
        .setHeapBytes(Heap.MAX_BYTES)
        .setFeatureLevel(FeatureLevel.known())
        .build();
  }
}
