package dev.swarm.cli.e2e.fleet.agents;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.pki.IdentityHolder;
import dev.swarm.core.pki.NodeIdentity;
import dev.swarm.core.pki.PeerIdentity;
import dev.swarm.host.SystemClock;
import dev.swarm.host.tls.TolerantSslContext;
import docker.swarmkit.v1.EngineDescription;
import docker.swarmkit.v1.NodeDescription;
import docker.swarmkit.v1.NodeTLSInfo;
import docker.swarmkit.v1.Platform;
import docker.swarmkit.v1.PluginDescription;
import docker.swarmkit.v1.Resources;
import io.grpc.Attributes;
import io.grpc.ManagedChannel;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** One simulated machine: its source address, its event loop and its connections to managers. */
final class SimulatedHost implements EventLoop {
  static final Clock CLOCK = new SystemClock();

  private final int index;
  private final io.netty.channel.EventLoop loop;
  private final SessionProgress progress = new SessionProgress();

  SimulatedHost(int index, io.netty.channel.EventLoop loop) {
    this.index = index;
    this.loop = loop;
  }

  int index() {
    return index;
  }

  SessionProgress progress() {
    return progress;
  }

  @Override
  public void execute(Runnable task) {
    loop.execute(task);
  }

  @Override
  public Cancellable schedule(Duration delay, Runnable task) {
    Future<?> timer = loop.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    return () -> timer.cancel(false);
  }

  /** Opens a mutual TLS channel, which connects at its first call. */
  ManagedChannel open(String manager, IdentityHolder identity) {
    String name = PeerIdentity.MANAGER_NAME;
    return open(manager, name, () -> identity.clientContext(name));
  }

  /** Opens a channel. Each connection gets a new TLS context, so no TLS session is resumed. */
  ManagedChannel open(String manager, String serverName, Supplier<SSLContext> contexts) {
    int colon = manager.lastIndexOf(':');
    SocketAddress remote =
        new InetSocketAddress(
            InetAddress.ofLiteral(manager.substring(0, colon)),
            Integer.parseInt(manager.substring(colon + 1)));
    SocketAddress local =
        new InetSocketAddress(InetAddress.ofLiteral(LoadGenerator.agentAddress(index)), 0);
    return NettyChannelBuilder.forAddress(remote)
        .localSocketPicker(
            new NettyChannelBuilder.LocalSocketPicker() {
              @Override
              public SocketAddress createSocketAddress(SocketAddress to, Attributes attributes) {
                return local;
              }
            })
        .sslContext(TolerantSslContext.client(contexts, Optional.of(serverName)))
        .overrideAuthority(serverName)
        .eventLoopGroup(loop)
        .channelType(NioSocketChannel.class)
        .directExecutor()
        .offloadExecutor(loop)
        .disableRetry()
        .build();
  }

  NodeDescription.Builder describe(NodeIdentity identity) {
    EngineDescription.Builder engine = EngineDescription.newBuilder().setEngineVersion("28.5.2");
    for (String plugin :
        List.of("Log/json-file", "Network/bridge", "Network/overlay", "Volume/local")) {
      String[] typeAndName = plugin.split("/", 2);
      engine.addPlugins(
          PluginDescription.newBuilder().setType(typeAndName[0]).setName(typeAndName[1]));
    }
    return NodeDescription.newBuilder()
        .setHostname("agent-" + index)
        .setPlatform(Platform.newBuilder().setArchitecture("x86_64").setOs("linux"))
        .setResources(Resources.newBuilder().setNanoCpus(8_000_000_000L).setMemoryBytes(32L << 30))
        .setEngine(engine)
        .setTlsInfo(
            NodeTLSInfo.newBuilder()
                .setTrustRoot(ByteString.copyFrom(identity.root().pem()))
                .setCertIssuerSubject(ByteString.copyFrom(identity.issuerSubject()))
                .setCertIssuerPublicKey(ByteString.copyFrom(identity.issuerPublicKey())));
  }
}
