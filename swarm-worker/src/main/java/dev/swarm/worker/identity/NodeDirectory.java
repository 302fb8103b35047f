package dev.swarm.worker.identity;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.network.view.AddressOrigin;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.host.DurableFiles;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.api.LocalNodeStatus;
import dev.swarm.worker.os.ForeignTree;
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
  private static final String JOIN = "join.json";
  private static final String CREATING = "creating.json";
  private static final String CONFIGURED = "addresses.json";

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

    /** Drops a moved node's own entry in the manager list, where nothing listens anymore. */
    public State afterMoveOf(String nodeId) {
      List<LocalNodeStatus.Peer> others =
          managers.stream().filter(peer -> !peer.nodeId().equals(nodeId)).toList();
      return others.isEmpty() ? withOnlyManager(nodeId) : withManagers(others);
    }

    /** Whether the node is a manager and knows no other. */
    public boolean isOnlyManager() {
      return managerAddresses().equals(List.of(advertise));
    }

    /** Returns a copy with {@code manager} as the first known manager. */
    public State knowing(HostPort manager) {
      List<LocalNodeStatus.Peer> peers = new ArrayList<>(managers);
      peers.removeIf(peer -> peer.addr().equals(manager.toString()));
      peers.addFirst(new LocalNodeStatus.Peer("", manager.toString()));
      return withManagers(peers);
    }
  }

  /**
   * The addresses that an application configured at the node's last start. They outlast a leave.
   *
   * @param advertise resolved; empty if none was configured
   */
  public record Configured(String listen, String advertise) {}

  public IdentityFiles identity() {
    return identity;
  }

  /**
   * Stores a node's certificate and private key. Only a manager's key is encrypted: workers are
   * never locked.
   */
  public void storeIdentity(NodeIdentity node, Optional<KeyPassphrase> unlock) throws IOException {
    identity.lock(
        unlock.filter(passphrase -> node.role() == NodeRole.MANAGER).map(KeyPassphrase::text));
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

  /** The directory in which the agent keeps the logs of removed tasks. */
  public Path taskLogs() {
    return root.resolve("task-logs");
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
    JsonObject json = JsonFile.read(file);
    List<LocalNodeStatus.Peer> managers = new ArrayList<>();
    for (JsonElement peer : JsonFile.elements(json, "managers")) {
      managers.add(
          new LocalNodeStatus.Peer(JsonFile.text(peer, "node_id"), JsonFile.text(peer, "addr")));
    }
    Map<IpAddress, AddressOrigin> origins = new HashMap<>();
    for (JsonElement origin : JsonFile.elements(json, "origins")) {
      AddressOrigin read =
          new AddressOrigin(
              JsonFile.text(origin, "interface"),
              Boolean.parseBoolean(JsonFile.text(origin, "follows")));
      IpAddress.parse(JsonFile.text(origin, "addr"))
          .ifPresent(address -> origins.put(address, read));
    }
    String advertise = JsonFile.text(json, "advertise");
    return Optional.of(
        new State(
            JsonFile.text(json, "listen"),
            advertise,
            json.has("data_path")
                ? JsonFile.text(json, "data_path")
                : HostPort.manager(advertise).host(),
            managers,
            origins));
  }

  public Optional<Configured> configured() throws IOException {
    Path file = root.resolveSibling(CONFIGURED);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    JsonObject json = JsonFile.read(file);
    return Optional.of(
        new Configured(JsonFile.text(json, "listen"), JsonFile.text(json, "advertise")));
  }

  /** The saved request of a join that has not completed. */
  public Optional<JoinRequest> join() throws IOException {
    Path file = root.resolve(JOIN);
    if (!Files.exists(file)) {
      return Optional.empty();
    }
    JsonObject json = JsonFile.read(file);
    List<String> remotes = new ArrayList<>();
    JsonFile.elements(json, "remotes").forEach(remote -> remotes.add(JsonFile.text(remote)));
    return Optional.of(
        new JoinRequest(
            JsonFile.text(json, "listen"),
            JsonFile.text(json, "advertise"),
            JsonFile.text(json, "data_path"),
            remotes,
            JsonFile.text(json, "token"),
            availability(JsonFile.text(json, "availability"))));
  }

  private static NodeSpec.Availability availability(String name) {
    return Arrays.stream(NodeSpec.Availability.values())
        .filter(each -> each.name().equals(name))
        .findFirst()
        .orElse(NodeSpec.Availability.ACTIVE);
  }

  public void storeJoin(JoinRequest request) throws IOException {
    JsonObject json = new JsonObject();
    json.addProperty("listen", request.listenAddr());
    json.addProperty("advertise", request.advertiseAddr());
    json.addProperty("data_path", request.dataPathAddr());
    JsonArray remotes = new JsonArray();
    request.remoteAddrs().forEach(remotes::add);
    json.add("remotes", remotes);
    json.addProperty("token", request.joinToken());
    json.addProperty("availability", request.availability().name());
    JsonFile.write(root.resolve(JOIN), json);
  }

  public void forgetJoin() throws IOException {
    Files.deleteIfExists(root.resolve(JOIN));
  }

  /** Records that this node's new swarm has not started yet. */
  public void beginCreation(String nodeId) throws IOException {
    JsonObject json = new JsonObject();
    json.addProperty("node_id", nodeId);
    JsonFile.write(root.resolve(CREATING), json);
  }

  public boolean isCreating(String nodeId) throws IOException {
    Path file = root.resolve(CREATING);
    return Files.exists(file) && JsonFile.text(JsonFile.read(file), "node_id").equals(nodeId);
  }

  public void finishCreation() throws IOException {
    if (Files.deleteIfExists(root.resolve(CREATING))) {
      DurableFiles.force(root);
    }
  }

  public void store(Configured addresses) throws IOException {
    JsonObject json = new JsonObject();
    json.addProperty("listen", addresses.listen());
    json.addProperty("advertise", addresses.advertise());
    JsonFile.write(root.resolveSibling(CONFIGURED), json);
  }

  /**
   * A change of the address can meet an update of the managers, and both use one temporary file.
   */
  public synchronized void store(State state) throws IOException {
    JsonObject json = new JsonObject();
    json.addProperty("listen", state.listen());
    json.addProperty("advertise", state.advertise());
    json.addProperty("data_path", state.dataPath());
    JsonArray managers = new JsonArray();
    for (LocalNodeStatus.Peer peer : state.managers()) {
      JsonObject entry = new JsonObject();
      entry.addProperty("node_id", peer.nodeId());
      entry.addProperty("addr", peer.addr());
      managers.add(entry);
    }
    json.add("managers", managers);
    JsonArray origins = new JsonArray();
    for (Map.Entry<IpAddress, AddressOrigin> origin : state.origins().entrySet()) {
      JsonObject entry = new JsonObject();
      entry.addProperty("addr", origin.getKey().toString());
      entry.addProperty("interface", origin.getValue().device());
      entry.addProperty("follows", origin.getValue().follows());
      origins.add(entry);
    }
    json.add("origins", origins);
    JsonFile.write(root.resolve("state.json"), json);
  }

  /**
   * Deletes all files. The key and certificate go first, so that the node cannot resume its
   * membership after a crash.
   */
  public void delete() throws IOException {
    identity().delete();
    ForeignTree.delete(root);
  }

  /** The directory that keeps the files of the swarms that this node has given up. */
  public Path quarantined() {
    return root.resolveSibling("quarantine");
  }

  /**
   * Moves all files to a new directory in {@link #quarantined}, and returns that directory. One
   * rename inside the data directory is atomic, and works if the data directory is a mount point.
   */
  public Path quarantine(String clusterId) throws IOException {
    Path target = unusedQuarantine(clusterId);
    DurableFiles.publish(root, target);
    identity.lock(Optional.empty());
    DurableFiles.force(root.resolveSibling("."));
    return target;
  }

  /** Returns a path in {@link #quarantined} that does not exist yet. */
  Path unusedQuarantine(String name) throws IOException {
    DurableFiles.createDirectory(quarantined());
    DurableFiles.force(root.resolveSibling("."));
    Path target = quarantined().resolve(name);
    for (int number = 2; Files.exists(target); number++) {
      target = quarantined().resolve(name + "-" + number);
    }
    return target;
  }

  /**
   * Deletes the Raft log and its keys, which a worker must not keep. A {@link ReplacedLog} is
   * quarantined instead.
   */
  public void deleteManager() throws IOException {
    new ReplacedLog(this).quarantineIfMarked();
    ForeignTree.delete(manager());
  }
}
