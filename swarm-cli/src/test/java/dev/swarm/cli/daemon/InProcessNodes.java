package dev.swarm.cli.daemon;

import dev.swarm.node.InitRequest;
import dev.swarm.node.SwarmNode;
import dev.swarm.testing.FreePorts;
import dev.swarm.worker.api.JoinRequest;
import dev.swarm.worker.identity.IdentityFiles;
import dev.swarm.worker.identity.NodeDirectory;
import docker.swarmkit.v1.Cluster;
import docker.swarmkit.v1.ClusterSpec;
import docker.swarmkit.v1.ControlGrpc;
import docker.swarmkit.v1.ControlGrpc.ControlBlockingStub;
import docker.swarmkit.v1.GetNodeRequest;
import docker.swarmkit.v1.ListClustersRequest;
import docker.swarmkit.v1.ListNodesRequest;
import docker.swarmkit.v1.Node;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.UpdateClusterRequest;
import docker.swarmkit.v1.UpdateNodeRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/**
 * A test fixture that runs real swarm nodes in this JVM, on loopback and without container engines.
 */
public final class InProcessNodes implements AutoCloseable {
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
  private static final int CALL_SECONDS_MAX = 20;

  /** A well-formed join token that belongs to no swarm. */
  static final String TOKEN = "SWMTKN-1-" + "0".repeat(50) + "-" + "0".repeat(25);

  private final Path disk;
  private final List<TestNode> open = new ArrayList<>();

  InProcessNodes(Path disk) {
    this.disk = disk;
  }

  TestNode node(String name) throws IOException {
    return node(name, freeAddress());
  }

  TestNode node(String name, String address) throws IOException {
    TestNode testNode = new TestNode(disk.resolve(name), name, address);
    open.add(testNode);
    return testNode;
  }

  TestNode initialized(String name) throws IOException {
    TestNode testNode = node(name);
    var _ = testNode.init();
    return testNode;
  }

  TestNode joined(String name, TestNode manager, NodeRole role) throws IOException {
    TestNode testNode = node(name);
    testNode.join(manager, role);
    return testNode;
  }

  static String freeAddress() {
    return FreePorts.address();
  }

  /** A node under test, which can be stopped and restarted with the same data directory. */
  static final class TestNode implements AutoCloseable {
    final Path dataDir;
    final String name;
    private final String address;
    private SwarmNode node;

    private TestNode(Path dataDir, String name, String address) throws IOException {
      this.dataDir = dataDir;
      this.name = name;
      this.address = address;
      node = start();
    }

    private SwarmNode start() throws IOException {
      return builder().start();
    }

    private SwarmNode.Builder builder() {
      return SwarmNode.builder(dataDir).hostname(name).listen(address);
    }

    SwarmNode node() {
      return node;
    }

    String address() {
      return address;
    }

    String id() {
      return node.status().nodeId();
    }

    String init() {
      return node.init(initRequest(false));
    }

    InitRequest initRequest(boolean forceNewCluster) {
      return new InitRequest(
          "",
          address(),
          "",
          0,
          forceNewCluster,
          UnaryOperator.identity(),
          false,
          NodeSpec.Availability.ACTIVE,
          List.of(),
          0);
    }

    void join(TestNode manager, NodeRole role) {
      node.join(joinRequest(manager.address(), manager.token(role)));
    }

    JoinRequest joinRequest(String manager, String token) {
      return new JoinRequest(
          "", address(), "", List.of(manager), token, NodeSpec.Availability.ACTIVE);
    }

    void startJoinToUnreachableManager() throws IOException {
      startBackgroundJoin("127.0.0.1:1", TOKEN);
    }

    void startBackgroundJoin(String manager, String token) throws IOException {
      NodeDirectory directory = new NodeDirectory(dataDir, new SecureRandom());
      directory.create();
      directory.storeJoin(joinRequest(manager, token));
      restart();
    }

    void enableAutolock() {
      Cluster now = cluster();
      ClusterSpec.Builder spec = now.getSpec().toBuilder();
      spec.getEncryptionConfigBuilder().setAutoLockManagers(true);
      var _ =
          control()
              .updateCluster(
                  UpdateClusterRequest.newBuilder()
                      .setClusterId(now.getId())
                      .setClusterVersion(now.getMeta().getVersion())
                      .setSpec(spec)
                      .build());
      IdentityFiles files = new NodeDirectory(dataDir, new SecureRandom()).identity();
      await("its key is sealed", files::isLocked);
    }

    Cluster cluster() {
      return control().listClusters(ListClustersRequest.getDefaultInstance()).getClusters(0);
    }

    String token(NodeRole role) {
      var tokens = cluster().getRootCa().getJoinTokens();
      return role == NodeRole.MANAGER ? tokens.getManager() : tokens.getWorker();
    }

    ControlBlockingStub control() {
      return ControlGrpc.newBlockingStub(node.channel())
          .withDeadlineAfter(CALL_SECONDS_MAX, TimeUnit.SECONDS);
    }

    List<Node> nodes() {
      return control().listNodes(ListNodesRequest.getDefaultInstance()).getNodesList();
    }

    Node node(TestNode of) {
      return control().getNode(GetNodeRequest.newBuilder().setNodeId(of.id()).build()).getNode();
    }

    void setDesiredRole(TestNode of, NodeRole role) {
      await("the wish is taken", () -> trySetDesiredRole(of, role));
    }

    private boolean trySetDesiredRole(TestNode of, NodeRole role) {
      Node now = node(of);
      if (now.getSpec().getDesiredRole() == role) {
        return true;
      }
      var _ =
          control()
              .updateNode(
                  UpdateNodeRequest.newBuilder()
                      .setNodeId(now.getId())
                      .setNodeVersion(now.getMeta().getVersion())
                      .setSpec(now.getSpec().toBuilder().setDesiredRole(role))
                      .build());
      return true;
    }

    /** Adds a label to a node. Fails if the node has changed since {@code listed} was read. */
    void addLabel(Node listed) {
      NodeSpec.Builder spec = listed.getSpec().toBuilder();
      spec.getAnnotationsBuilder().putLabels("seen", "yes");
      var _ =
          control()
              .updateNode(
                  UpdateNodeRequest.newBuilder()
                      .setNodeId(listed.getId())
                      .setNodeVersion(listed.getMeta().getVersion())
                      .setSpec(spec)
                      .build());
    }

    boolean hasManager(TestNode of) {
      Node now = node(of);
      return now.hasManagerStatus()
          && now.getManagerStatus().getReachability()
              == docker.swarmkit.v1.RaftMemberStatus.Reachability.REACHABLE;
    }

    void restartWith(UnaryOperator<SwarmNode.Builder> options) throws IOException {
      node.close();
      node = options.apply(builder()).start();
    }

    void restart() throws IOException {
      node.close();
      node = start();
    }

    @Override
    public void close() {
      node.close();
    }
  }

  /**
   * Polls until {@code condition} holds. After two minutes, fails with the last exception as cause.
   */
  public static void await(String what, Callable<Boolean> condition) {
    long start = System.nanoTime();
    Optional<Throwable> last = Optional.empty();
    while (System.nanoTime() - start < LIMIT.toNanos()) {
      try {
        if (condition.call()) {
          return;
        }
      } catch (Exception | AssertionError e) {
        last = Optional.of(e);
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
    throw new AssertionError("waited in vain until " + what, last.orElse(null));
  }

  @Override
  public void close() {
    open.forEach(TestNode::close);
  }
}
