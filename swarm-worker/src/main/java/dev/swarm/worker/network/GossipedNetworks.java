package dev.swarm.worker.network;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.network.gossip.OthersRows;
import dev.swarm.core.network.gossip.TableRow;
import dev.swarm.core.network.view.AssignedNetworks;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.NetworkState;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.core.store.Table;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.SessionMessage;
import docker.swarmkit.v1.Task;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Builds this node's overlay network state if its managers run Docker Engine. Local endpoints come
 * from the assigned tasks, and remote ones from gossip. Used only from the worker's event loop.
 */
public final class GossipedNetworks {
  /**
   * How long a network's first task waits for gossip, so that it can resolve its peers at startup.
   */
  static final Duration GOSSIP_WAIT = Duration.ofSeconds(2);

  private final NetworkFollower networks;
  private final Hearsay hearsay;
  private final EventLoop loop;
  private final Supplier<String> dataPath;
  private final Supplier<Collection<Task>> tasks;
  private final Map<String, CachedNetwork> made = new HashMap<>();
  private Node node = Node.getDefaultInstance();
  private List<String> managers = List.of();
  private final Set<String> awaited = new HashSet<>();
  private Map<String, List<TableRow>> rows = Map.of();
  private boolean needed;
  private boolean listens;
  private boolean pending;

  private record CachedNetwork(NetworkState own, List<TableRow> rows, NetworkState whole) {}

  /**
   * Creates an instance that does nothing until {@link #begin}.
   *
   * @param networks receives the resulting network state
   * @param dataPath supplies this node's data path address
   * @param tasks supplies this node's tasks with their statuses
   */
  public GossipedNetworks(
      NetworkFollower networks,
      Hearsay hearsay,
      EventLoop loop,
      Supplier<String> dataPath,
      Supplier<Collection<Task>> tasks) {
    this.networks = networks;
    this.hearsay = hearsay;
    this.loop = loop;
    this.dataPath = dataPath;
    this.tasks = tasks;
  }

  /** Whether the managers are known to run Docker Engine. */
  public boolean areNeeded() {
    return needed;
  }

  /**
   * Starts to learn remote endpoints by gossip, because Docker Engine managers do not send them.
   *
   * @return false if already started
   */
  public boolean begin() {
    boolean entries = !needed;
    needed = true;
    if (entries) {
      listen();
    }
    changed();
    return entries;
  }

  /** Stops learning remote endpoints by gossip, because the managers now send them. */
  public void end() {
    if (needed) {
      needed = false;
      listens = false;
      hearsay.ignore();
    }
  }

  /** Records this node's description and the managers' addresses from a session message. */
  public void told(SessionMessage message) {
    if (message.hasNode()) {
      node = message.getNode();
    }
    List<String> hosts =
        message.getManagersList().stream()
            .map(manager -> HostPort.manager(manager.getPeer().getAddr()).host())
            .toList();
    if (!hosts.isEmpty() && !hosts.equals(managers)) {
      managers = hosts;
      if (needed) {
        listen();
      }
    }
    changed();
  }

  private void listen() {
    listens = hearsay.listen(managers, entries -> loop.execute(() -> receive(entries)));
  }

  private void receive(SortedMap<String, List<TableRow>> entries) {
    rows = entries;
    changed();
  }

  /** Schedules a rebuild of the network state after a task or the node has changed. */
  public void changed() {
    if (listens && !pending) {
      pending = true;
      loop.execute(this::follow);
    }
  }

  private void follow() {
    pending = false;
    Optional<IpAddress> here = IpAddress.parse(dataPath.get()).filter(IpAddress::isHost);
    if (!listens || node.getId().isEmpty() || here.isEmpty()) {
      return;
    }
    NodeId self = new NodeId(node.getId());
    SortedMap<String, NetworkState> before = networks.managerView().networks();
    SortedMap<String, NetworkState> now =
        new TreeMap<>(
            AssignedNetworks.of(
                node, here.get(), tasks.get(), networks.plane().encryptionUnsupported().isEmpty()));
    made.keySet().retainAll(now.keySet());
    now.replaceAll((id, own) -> {
      List<TableRow> others = rows.get(id);
      return others == null
          ? withoutGossip(id, own, Optional.ofNullable(before.get(id)))
          : whole(id, own, self, others);
    });
    networks.accept(new NetworkView(0, now));
  }

  private NetworkState whole(String id, NetworkState own, NodeId self, List<TableRow> others) {
    CachedNetwork before = made.get(id);
    if (before != null && before.rows() == others && before.own().saysTheSameAs(own)) {
      return before.whole();
    }
    NetworkState whole = OthersRows.in(own, self, others);
    made.put(id, new CachedNetwork(own, others, whole));
    return whole;
  }

  private NetworkState withoutGossip(String id, NetworkState own, Optional<NetworkState> known) {
    if (known.isEmpty()) {
      awaited.add(id);
      loop.schedule(
          GOSSIP_WAIT,
          () -> {
            awaited.remove(id);
            changed();
          });
    }
    return known.isEmpty() || awaited.contains(id)
        ? new NetworkState(own.shape(), Table.empty(), own.services(), own.nodes())
        : OthersRows.as(own, known.get());
  }
}
