package dev.swarm.worker.network.gossip;

import dev.swarm.core.api.Cancellable;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.EventLoop;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.gossip.GossipMember;
import dev.swarm.core.network.gossip.Keyring;
import dev.swarm.core.network.gossip.MalformedException;
import dev.swarm.core.network.gossip.MemberAddress;
import dev.swarm.core.network.gossip.Message;
import dev.swarm.core.network.gossip.OwnRows;
import dev.swarm.core.network.gossip.Sending;
import dev.swarm.core.network.gossip.TableRow;
import dev.swarm.core.network.view.IpAddress;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.NetworkView;
import dev.swarm.host.Timeouts;
import dev.swarm.worker.network.Hearsay;
import docker.swarmkit.v1.EncryptionKey;
import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Collection;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes part in Docker Engine's gossip (NetworkDB): publishes the local endpoints and reports the
 * remote ones. The gossip port is open only while this node shares a network with a Docker Engine
 * node or has a Docker Engine manager. Thread-safe.
 */
public final class Gossip implements Hearsay, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Gossip.class);
  private static final Duration TICK = Duration.ofMillis(GossipMember.TICK_MILLIS);
  private static final Duration BEGIN_AGAIN_AFTER = Duration.ofSeconds(5);
  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(1);
  private static final int ANSWERED_WITHIN_SECONDS = 5;
  private static final int NAME_BYTES = 6;

  /** The limit of queued messages. Dropping the excess is safe, because gossip is retransmitted. */
  private static final int WAITING_MAX = 1_024;

  private final EventLoop loop;
  private final Executor reader;
  private final Executor workers;
  private final Clock clock;
  private final SecureRandom random;
  private final long began;
  private volatile Optional<Keyring> keys = Optional.empty();
  private volatile String problem = "";
  private Optional<IpAddress> address = Optional.empty();
  private NetworkView view = NetworkView.EMPTY;
  private NodeId self = new NodeId("");

  private Optional<Subscription> listening = Optional.empty();
  private volatile @Nullable ActiveMember activeMember;
  private boolean leaving;
  private Cancellable next = () -> {};
  private volatile boolean closed;

  /**
   * The peers with which to gossip, and the receiver of their endpoints.
   *
   * @param partners the seed peers
   * @param everywhere whether to join networks without a known Docker Engine node
   */
  private record Subscription(
      Set<MemberAddress> partners,
      boolean everywhere,
      Consumer<SortedMap<String, List<TableRow>>> listener) {}

  private record ActiveMember(GossipMember member, GossipTransport port, MemberAddress address) {
    void send(List<Sending> sendings) {
      sendings.forEach(port::send);
    }
  }

  /**
   * Creates an idle instance.
   *
   * @param loop a dedicated loop that never blocks
   * @param reader a dedicated thread, which is occupied while the port is open
   * @param workers runs blocking tasks
   */
  public Gossip(
      EventLoop loop, Executor reader, Executor workers, Clock clock, SecureRandom random) {
    this.loop = loop;
    this.reader = reader;
    this.workers = workers;
    this.clock = clock;
    this.random = random;
    began = clock.nanoTime();
  }

  /** Sets the address that this node advertises to other members. */
  public void at(String host) {
    loop.execute(() -> {
      address = IpAddress.parse(host).filter(IpAddress::isHost);
      follow();
    });
  }

  public void keys(List<EncryptionKey> handed) {
    loop.execute(() -> {
      keys = Keyring.of(handed);
      follow();
    });
  }

  /**
   * Sets the overlay networks on which this node, {@code own}, announces its endpoints by gossip.
   */
  public void networks(NetworkView next, NodeId own) {
    loop.execute(() -> {
      view = next;
      self = own;

      follow();
    });
  }

  @Override
  public boolean listen(
      Collection<String> hosts, Consumer<SortedMap<String, List<TableRow>>> listener) {
    Set<MemberAddress> managers = new TreeSet<>();
    hosts.stream()
        .flatMap(host -> IpAddress.parse(host).stream())
        .map(MemberAddress::at)
        .forEach(managers::add);
    take(Optional.of(new Subscription(managers, true, listener)));
    return true;
  }

  @Override
  public void overhear(
      Set<Ipv4> dockerEngineNodes, Consumer<SortedMap<String, List<TableRow>>> listener) {
    overhearHosts(Set.copyOf(dockerEngineNodes), listener);
  }

  @Override
  public void overhearHosts(
      Set<IpAddress> hosts, Consumer<SortedMap<String, List<TableRow>>> listener) {
    Set<MemberAddress> partners = hosts.stream().map(MemberAddress::at).collect(Collectors.toSet());
    take(Optional.of(new Subscription(partners, false, listener)));
  }

  @Override
  public void ignore() {
    take(Optional.empty());
  }

  private void take(Optional<Subscription> part) {
    loop.execute(() -> {
      listening = part;
      follow();
    });
  }

  /** Returns why this node cannot publish its endpoints, or an empty string. */
  public String problem() {
    return problem;
  }

  private void follow() {
    if (closed) {
      return;
    }
    Set<MemberAddress> partners = listening.map(Subscription::partners).orElse(Set.of());
    boolean wanted = !partners.isEmpty() && keys.isPresent() && address.isPresent();
    if (activeMember != null
        && (!wanted || !activeMember.address().ip().equals(address.orElseThrow()))) {
      end(activeMember);
      activeMember = null;
    }
    if (wanted && activeMember == null && !leaving) {
      begin(MemberAddress.at(address.orElseThrow()));
    }
    if (activeMember != null) {
      activeMember.member().seek(partners);
      GossipMember member = activeMember.member();
      boolean everywhere = listening.filter(Subscription::everywhere).isPresent();
      activeMember.send(member.have(OwnRows.of(view, self, member.name(), everywhere), now()));
    } else if (!wanted) {
      problem = "";
      next.cancel();
    }
  }

  private void begin(MemberAddress at) {
    next.cancel();
    byte[] name = new byte[NAME_BYTES];
    random.nextBytes(name);
    GossipMember member = new GossipMember(HexFormat.of().formatHex(name), at, random, now());
    try {
      GossipTransport port =
          new GossipTransport(
              member.name(),
              at,
              () -> keys.orElseThrow(),
              this::nonce,
              new Inbox(member),
              reader,
              loop,
              workers);
      activeMember = new ActiveMember(member, port, at);
      problem = "";
      LOG.info(
          "gossip started on {}: announcing this node's containers to Docker Engine nodes", at);
      next = loop.schedule(Duration.ZERO, this::tick);
    } catch (IOException e) {
      String now =
          "cannot announce this node's containers to Docker Engine nodes: cannot bind gossip port %d on %s: %s"
              .formatted(at.port(), at.ip(), Reason.of(e));
      if (!now.equals(problem)) {
        LOG.warn(now);
      }
      problem = now;
      next = loop.schedule(BEGIN_AGAIN_AFTER, this::follow);
    }
  }

  private byte[] nonce() {
    byte[] nonce = new byte[Keyring.NONCE_BYTES];
    random.nextBytes(nonce);
    return nonce;
  }

  private long now() {
    return TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - began);
  }

  private void tick() {
    if (activeMember != null && !closed) {
      GossipMember member = activeMember.member();
      activeMember.send(member.tick(now()));
      listening.ifPresent(to -> member.news().ifPresent(to.listener()));
      next = loop.schedule(TICK, this::tick);
    }
  }

  /** Announces that this member leaves the gossip, and closes its port a second later. */
  private void end(ActiveMember last) {
    next.cancel();
    last.member().leave();
    last.send(last.member().tick(now()));
    var _ = loop.schedule(TICK, () -> last.send(last.member().tick(now())));
    leaving = true;
    var _ =
        loop.schedule(
            LEAVE_TIMEOUT,
            () -> {
              last.port().close();
              leaving = false;
              follow();
            });
    LOG.info("gossip stopped: no longer announcing this node's containers to Docker Engine nodes");
  }

  private final class Inbox implements GossipTransport.Inbox {
    private final GossipMember member;
    private final Semaphore capacity = new Semaphore(WAITING_MAX);

    private Inbox(GossipMember member) {
      this.member = member;
    }

    @Override
    public void received(Message message, MemberAddress from) {
      if (!capacity.tryAcquire()) {
        return;
      }
      loop.execute(() -> {
        capacity.release();
        try {
          send(member.received(message, from, now()));
        } catch (MalformedException e) {
          LOG.debug("ignoring a malformed gossip message from {}: {}", from, Reason.of(e));
        }
      });
    }

    private void send(List<Sending> sendings) {
      if (activeMember != null && activeMember.member() == member) {
        activeMember.send(sendings);
      }
    }

    @Override
    public Optional<Message> asked(Message message, MemberAddress from) {
      CompletableFuture<Optional<Message>> answer = new CompletableFuture<>();
      loop.execute(() -> {
        try {
          answer.complete(member.asked(message, from, now()));
          send(member.take());
        } catch (MalformedException | RuntimeException e) {
          answer.completeExceptionally(e);
        }
      });
      try {
        return Timeouts.failAfter(answer, ANSWERED_WITHIN_SECONDS, TimeUnit.SECONDS).join();
      } catch (CompletionException e) {
        LOG.debug("cannot answer a gossip request: {}", Reason.of(e));
        return Optional.empty();
      }
    }

    @Override
    public void answered(Message message, MemberAddress from) {
      loop.execute(() -> {
        try {
          member.answered(message, from, now());
          send(member.take());
        } catch (MalformedException e) {
          LOG.debug("ignoring a malformed gossip response: {}", Reason.of(e));
        }
      });
    }
  }

  /**
   * Closes the gossip port without announcing a leave, because the containers keep running and the
   * next daemon announces them again.
   */
  @Override
  public void close() {
    closed = true;
    ActiveMember last = activeMember;
    if (last != null) {
      last.port().close();
    }
  }
}
