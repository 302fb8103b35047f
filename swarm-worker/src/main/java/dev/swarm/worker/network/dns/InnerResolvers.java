package dev.swarm.worker.network.dns;

import static java.net.StandardProtocolFamily.INET;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.network.dns.Answer;
import dev.swarm.core.network.dns.Names;
import dev.swarm.core.network.dns.Question;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.v1.DnsHandover;
import dev.swarm.worker.network.KernelException;
import dev.swarm.worker.network.KernelPrograms;
import dev.swarm.worker.network.Latecomers;
import dev.swarm.worker.network.NamespaceSockets;
import dev.swarm.worker.network.dns.UpstreamSelector.Server;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.NetworkChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves swarm DNS inside containers that joined an overlay network after their creation. An
 * nftables rule redirects queries for the engine's embedded resolver to the daemon's socket in the
 * container's namespace. Unknown names are forwarded to the engine's resolver. The redirect expires
 * unless renewed, so it ends soon after the daemon stops.
 */
public final class InnerResolvers implements Latecomers {
  private static final Logger LOG = LoggerFactory.getLogger(InnerResolvers.class);
  private static final String ENGINE = "127.0.0.11";
  private static final String DAEMON_RESOLVER = "127.0.0.12";
  private static final List<Server> ENGINES_RESOLVER =
      List.of(new Server(new InetSocketAddress(ENGINE, DnsListener.PORT), Optional.empty()));
  // The engine gives each of three upstream servers 4 s.
  private static final Duration ENGINE_TIMEOUT = Duration.ofSeconds(13);
  private static final Duration RENEWED_EVERY = Duration.ofSeconds(5);
  private static final String ADD_REDIRECT =
      """
      add table ip swarm
      add set ip swarm turned { type ipv4_addr; timeout 12s; }
      add chain ip swarm names { type nat hook output priority -110; }
      flush chain ip swarm names
      add rule ip swarm names ip daddr @turned ip saddr != %2$s meta l4proto { tcp, udp } \
      th dport 53 dnat to %2$s
      flush set ip swarm turned
      add element ip swarm turned { %1$s }
      """
          .formatted(ENGINE, DAEMON_RESOLVER);
  private static final String REMOVE_REDIRECT = "delete table ip swarm\n";

  private record ContainerAttachment(long pid, String network, Ipv4 address) {}

  private final EventLoop loop;
  private final Executor workers;
  private final KernelPrograms programs;
  private final Supplier<Names> names;
  private final RandomGenerator random;
  private final Map<String, ContainerAttachment> attachments = new ConcurrentSkipListMap<>();
  private final Map<Long, ContainerResolver> byProcess = new HashMap<>();

  /**
   * Creates the resolvers, which serve for as long as {@code loop} runs.
   *
   * @param loop must use a platform thread: it enters namespaces and waits for commands
   * @param workers runs each blocking task on its own virtual thread
   * @param names supplies the current DNS records
   * @param random must be unpredictable and thread-safe
   */
  public InnerResolvers(
      EventLoop loop,
      Executor workers,
      KernelPrograms programs,
      Supplier<Names> names,
      RandomGenerator random) {
    this.loop = loop;
    this.workers = workers;
    this.programs = programs;
    this.names = names;
    this.random = random;
  }

  @Override
  public void runs(String attachment, long pid, String network, Ipv4 address) {
    ContainerAttachment containerAttachment = new ContainerAttachment(pid, network, address);
    loop.execute(() -> {
      Optional.ofNullable(attachments.put(attachment, containerAttachment))
          .ifPresent(this::release);
      if (!byProcess.containsKey(pid)) {
        enter(containerAttachment);
      }
    });
  }

  @Override
  public void isGone(String attachment) {
    loop.execute(
        () -> Optional.ofNullable(attachments.remove(attachment)).ifPresent(this::release));
  }

  /** Returns the containers that this serves, for {@link #resume} in another process. */
  public List<DnsHandover.LateContainer> save() {
    return attachments.entrySet().stream()
        .map(entry ->
            DnsHandover.LateContainer.newBuilder()
                .setAttachmentId(entry.getKey())
                .setPid(entry.getValue().pid())
                .setNetworkId(entry.getValue().network())
                .setAddress(entry.getValue().address().toString())
                .build())
        .toList();
  }

  public void resume(List<DnsHandover.LateContainer> saved) {
    saved.forEach(one ->
        runs(one.getAttachmentId(), one.getPid(), one.getNetworkId(), Ipv4.of(one.getAddress())));
  }

  private Stream<ContainerAttachment> attachmentsOf(long pid) {
    return attachments.values().stream()
        .filter(containerAttachment -> containerAttachment.pid() == pid);
  }

  private void enter(ContainerAttachment containerAttachment) {
    try {
      ContainerResolver containerResolver = new ContainerResolver(containerAttachment);
      byProcess.put(containerAttachment.pid(), containerResolver);
      containerResolver.dnsListener.start();
      containerResolver.renew();
    } catch (IOException e) {
      LOG.warn(
          "cannot set up swarm DNS in the container with address {}; attach the network when you"
              + " create the container: {}",
          containerAttachment.address(),
          Reason.of(e));
    }
  }

  private void release(ContainerAttachment left) {
    ContainerResolver containerResolver = byProcess.get(left.pid());
    if (containerResolver != null && attachmentsOf(left.pid()).findAny().isEmpty()) {
      containerResolver.close();
    }
  }

  private final class ContainerResolver implements DnsForwarder.SocketOpener {
    private final long pid;
    private final Path namespace;
    private final Object identity;
    private final DnsListener dnsListener;
    private Cancellable renewal = () -> {};

    ContainerResolver(ContainerAttachment first) throws IOException {
      pid = first.pid();
      namespace = Path.of("/proc/" + pid + "/ns/net");
      identity = NamespaceSockets.identity(namespace);
      DnsQueryHandler dnsQueryHandler =
          new DnsQueryHandler(
              this::answer,
              _ -> ENGINES_RESOLVER,
              new DnsForwarder(this, random, ENGINE_TIMEOUT),
              random);
      dnsListener =
          NamespaceSockets.in(
              namespace,
              () -> {
                // The PID may have been reused. Binding succeeds only in the container that has
                // this address.
                bound(DatagramChannel.open(INET), first.address().toString()).close();
                return DnsListener.open(
                    first.network(), Ipv4.of(DAEMON_RESOLVER), dnsQueryHandler, workers);
              });
    }

    private Answer answer(String network, Ipv4 asking, Question question, int turn) {
      return attachmentsOf(pid)
          .map(containerAttachment ->
              names
                  .get()
                  .answer(
                      containerAttachment.network(), containerAttachment.address(), question, turn))
          .filter(
              answer -> !(answer instanceof Answer.Elsewhere || answer instanceof Answer.Stranger))
          .findFirst()
          .orElseGet(() -> new Answer.Elsewhere(network, asking, List.of()));
    }

    void renew() {
      if (dnsListener.isOpen() && isThere()) {
        change(ADD_REDIRECT);
        renewal = loop.schedule(RENEWED_EVERY, this::renew);
      } else {
        close();
      }
    }

    void close() {
      byProcess.remove(pid);
      renewal.cancel();
      if (isThere()) {
        change(REMOVE_REDIRECT);
      }
      dnsListener.close();
    }

    private boolean isThere() {
      try {
        return identity.equals(NamespaceSockets.identity(namespace));
      } catch (IOException ended) {
        return false;
      }
    }

    private void change(String script) {
      try {
        programs.nft(namespace, script);
      } catch (KernelException e) {
        LOG.warn(
            "cannot update the nftables rule that redirects DNS queries to swarm DNS in the"
                + " container with PID {}: {}",
            pid,
            Reason.of(e));
      }
    }

    @Override
    public DatagramChannel datagrams(Server server) throws IOException {
      return NamespaceSockets.by(
          loop, namespace, () -> bound(DatagramChannel.open(INET), DAEMON_RESOLVER));
    }

    @Override
    public SocketChannel stream(Server server) throws IOException {
      return NamespaceSockets.by(
          loop, namespace, () -> bound(SocketChannel.open(INET), DAEMON_RESOLVER));
    }
  }

  private static <T extends NetworkChannel> T bound(T socket, String address) throws IOException {
    try {
      socket.bind(new InetSocketAddress(address, 0));
      return socket;
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }
}
