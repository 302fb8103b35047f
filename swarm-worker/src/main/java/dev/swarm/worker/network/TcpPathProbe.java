package dev.swarm.worker.network;

import dev.swarm.core.api.EventLoop;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.network.view.Ipv4;
import dev.swarm.core.network.view.UnreachableNodes.Target;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Probes a node by connecting to TCP port 0, on which nothing can listen. The node's kernel sends
 * the reset, so a Docker Engine node and a node whose daemon is stopped answer too.
 */
public final class TcpPathProbe implements PathProbe {
  private static final Logger LOG = LoggerFactory.getLogger(TcpPathProbe.class);
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final EventLoop loop;
  private final Function<String, Path> namespaces;

  private record Attempt(NodeId node, SocketChannel socket) {}

  /**
   * Creates a probe.
   *
   * @param loop must run on a platform thread, which enters the namespaces
   * @param namespaces returns the namespace file for a network's ID
   */
  public TcpPathProbe(EventLoop loop, Function<String, Path> namespaces) {
    this.loop = loop;
    this.namespaces = namespaces;
  }

  @Override
  public CompletionStage<Set<NodeId>> unanswered(List<Target> targets) {
    CompletableFuture<Set<NodeId>> result = new CompletableFuture<>();
    loop.execute(() -> {
      List<Attempt> attempts = new ArrayList<>();
      Set<NodeId> unanswered = new HashSet<>();
      for (Target target : targets) {
        if (start(target, attempts)) {
          unanswered.add(target.node());
        }
      }
      loop.schedule(
          TIMEOUT,
          () -> {
            for (Attempt attempt : attempts) {
              if (finish(attempt.socket())) {
                unanswered.remove(attempt.node());
              }
            }
            result.complete(unanswered);
          });
    });
    return result;
  }

  /** Starts to connect, and returns whether the result is still pending. */
  private boolean start(Target target, List<Attempt> attempts) {
    try {
      for (Ipv4 address : target.addresses()) {
        SocketChannel socket =
            NamespaceSockets.in(
                namespaces.apply(target.network()),
                () -> SocketChannel.open(StandardProtocolFamily.INET));
        attempts.add(new Attempt(target.node(), socket));
        socket.configureBlocking(false);
        socket.connect(new InetSocketAddress(address.toInetAddress(), 0));
      }
      return true;
    } catch (ConnectException refused) {
      return false;
    } catch (IOException e) {
      LOG.debug("cannot probe node {}: {}", target.node(), e.getMessage());
      return false;
    }
  }

  private static boolean finish(SocketChannel socket) {
    try (socket) {
      return socket.isConnectionPending() && socket.finishConnect();
    } catch (ConnectException refused) {
      return true;
    } catch (IOException unreachable) {
      return false;
    }
  }
}
