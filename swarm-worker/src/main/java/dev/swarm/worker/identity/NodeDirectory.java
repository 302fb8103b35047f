package dev.swarm.worker.identity;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.network.AddressOrigin;
import dev.swarm.core.network.IpAddress;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.host.DurableFiles;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.disk.ForeignTree;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A node's swarm state files, under {@code swarm/} in its data directory. */
public final class NodeDirectory {
  private static final ObjectMapper JSON = new ObjectMapper();
  private static final String JOIN = "join.json";

  private final Path root;
  private final IdentityFiles identity;

  public NodeDirectory(Path dataDir, SecureRandom random) {
    root = dataDir.resolve("swarm");
    identity = new IdentityFiles(root.resolve("certificates"), random);
  }

  /**
   * The node's addresses and its known managers.
   *
   * @param listen host:port on which a manager listens
   * @param advertise host:port that other nodes connect to
   * @param dataPath the address for overlay traffic
   * @param origins where the advertise and data path addresses come from, if they were ever local
   */
  public record State(
      String listen,
      String advertise,
      String dataPath,
      List<LocalNodeStatus.Peer> managers,
      Map<IpAddress, AddressOrigin> origins) {
    public State(
        String listen, String advertise, String dataPath, List<LocalNodeStatus.Peer> managers) {
      this(listen, advertise, dataPath, managers, Map.of());
    }

    public State withOrigins(Map<IpAddress, AddressOrigin> known) {
      return new State(listen, advertise, dataPath, managers, Map.copyOf(known));
    }

    public State withManagers(List<LocalNodeStatus.Peer> peers) {
      return new State(listen, advertise, dataPath, List.copyOf(peers), origins);
    }

    public List<String> managerAddresses() {
      return managers.stream().map(LocalNodeStatus.Peer::addr).toList();
    }

    public State withOnlyManager(String nodeId) {
      return withManagers(List.of(new LocalNodeStatus.Peer(nodeId, advertise)));
    }

    /** Returns a copy with {@code manager} as the first known manager. */
    public State knowing(HostPort manager) {
      List<LocalNodeStatus.Peer> peers = new ArrayList<>(managers);
      peers.removeIf(peer -> peer.addr().equals(manager.toString()));
      peers.addFirst(new LocalNodeStatus.Peer("", manager.toString()));
      return withManagers(peers);
    }
  }

  public IdentityFiles identity() {
    return identity;
  }

  /**
   * Stores a node's certificate and private key. Only a manager's key is encrypted: workers are
   * never locked.
   */
  public void storeIdentity(NodeIdentity node, Optional<KeyPassphrase> unlock) throws IOException {
    identity.lock(unlock.filter(_ -> node.role() == NodeRole.MANAGER).map(KeyPassphrase::text));
    identity.store(node);
  }

  /** The directory of a manager's Raft log and its keys. */
  public Path manager() {
    return root.resolve("manager");
  }

  /** The directory in which the agent records its tasks. */
  public Path worker() {
    return root.resolve("worker");
  }

  public Path root() {
    return root;
  }

  public Path secrets() {
    return root.resolve("secrets");
  }

  public void create() throws IOException {
    Files.createDirectories(root);
  }

  public Optional<State> state() throws IOException {
    Path file = root.resolve("state.json");
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    JsonNode json = JSON.readTree(Files.readAllBytes(file));
    List<LocalNodeStatus.Peer> managers = new ArrayList<>();
    for (JsonNode peer : json.path("managers")) {
      managers.add(
          new LocalNodeStatus.Peer(peer.path("node_id").asText(), peer.path("addr").asText()));
    }
    Map<IpAddress, AddressOrigin> origins = new HashMap<>();
    for (JsonNode origin : json.path("origins")) {
      AddressOrigin read =
          new AddressOrigin(origin.path("interface").asText(), origin.path("follows").asBoolean());
      IpAddress.parse(origin.path("addr").asText())
          .ifPresent(address -> origins.put(address, read));
    }
    String advertise = json.path("advertise").asText();
    return Optional.of(
        new State(
            json.path("listen").asText(),
            advertise,
            json.path("data_path").asText(HostPort.manager(advertise).host()),
            managers,
            origins));
  }

  /** The saved request of a join that has not completed. */
  public Optional<JoinRequest> join() throws IOException {
    Path file = root.resolve(JOIN);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    JsonNode json = JSON.readTree(Files.readAllBytes(file));
    List<String> remotes = new ArrayList<>();
    json.path("remotes").forEach(remote -> remotes.add(remote.asText()));
    return Optional.of(
        new JoinRequest(
            json.path("listen").asText(),
            json.path("advertise").asText(),
            json.path("data_path").asText(),
            remotes,
            json.path("token").asText(),
            availability(json.path("availability").asText())));
  }

  private static NodeSpec.Availability availability(String name) {
    return Arrays.stream(NodeSpec.Availability.values())
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElse(NodeSpec.Availability.ACTIVE);
  }

  public void storeJoin(JoinRequest request) throws IOException {
    ObjectNode json = JSON.createObjectNode();
    json.put("listen", request.listenAddr());
    json.put("advertise", request.advertiseAddr());
    json.put("data_path", request.dataPathAddr());
    request.remoteAddrs().forEach(json.putArray("remotes")::add);
    json.put("token", request.joinToken());
    json.put("availability", request.availability().name());
    write(JOIN, json);
  }

  public void forgetJoin() throws IOException {
    Files.deleteIfExists(root.resolve(JOIN));
  }

  public void store(State state) throws IOException {
    ObjectNode json = JSON.createObjectNode();
    json.put("listen", state.listen());
    json.put("advertise", state.advertise());
    json.put("data_path", state.dataPath());
    ArrayNode managers = json.putArray("managers");
    for (LocalNodeStatus.Peer peer : state.managers()) {
      managers.addObject().put("node_id", peer.nodeId()).put("addr", peer.addr());
    }
    ArrayNode origins = json.putArray("origins");
    state
        .origins()
        .forEach(
            (address, origin) ->
                origins
                    .addObject()
                    .put("addr", address.toString())
                    .put("interface", origin.device())
                    .put("follows", origin.follows()));
    write("state.json", json);
  }

  private void write(String name, ObjectNode json) throws IOException {
    byte[] bytes = JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(json);
    DurableFiles.replace(root.resolve(name), bytes);
  }

  /**
   * Deletes all files. The key and certificate go first, so that the node cannot resume its
   * membership after a crash.
   */
  public void delete() throws IOException {
    identity().delete();
    ForeignTree.delete(root);
  }

  /** Deletes the Raft log and its keys, which a worker must not keep. */
  public void deleteManager() throws IOException {
    ForeignTree.delete(manager());
  }
}
