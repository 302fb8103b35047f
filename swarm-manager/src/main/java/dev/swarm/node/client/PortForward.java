package dev.swarm.node.client;

import dev.swarm.core.PublicApi;
import dev.swarm.core.base.io.Reason;
import dev.swarm.host.net.PortForwarder;
import dev.swarm.host.net.Tunnel;
import dev.swarm.manager.rpc.tls.CallingUser;
import dev.swarm.v1.ExecStart;
import dev.swarm.v1.ForwardedPort;
import dev.swarm.worker.api.SwarmException;
import io.grpc.Context;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A local port that leads to a task, opened by {@link SwarmClient#portForward}. A connection that
 * fails is reset, and its error is logged. Thread-safe.
 */
@PublicApi
public final class PortForward implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(PortForward.class);

  private final PortForwarder forwarder;

  private PortForward(PortForwarder forwarder) {
    this.forwarder = forwarder;
  }

  static PortForward open(
      RetryingManagerConnection connection, String target, int localPort, int port)
      throws IOException {
    ExecSession.open(connection, request(target, port, true)).close();
    ExecRequest request = request(target, port, false);
    // Without the caller's context, the connections' threads would call as an administrator.
    Context caller = CallingUser.detached();
    return new PortForward(
        PortForwarder.listen(
            localPort,
            () -> connect(connection, request, caller),
            failure -> LOG.warn("{}", Reason.of(failure))));
  }

  private static ExecRequest request(String target, int port, boolean checkOnly) {
    ForwardedPort.Builder forward =
        ForwardedPort.newBuilder().setPort(port).setCheckOnly(checkOnly);
    return ExecRequest.of(ExecStart.newBuilder().setTarget(target).setForward(forward).build());
  }

  private static Tunnel connect(
      RetryingManagerConnection connection, ExecRequest request, Context caller)
      throws IOException {
    Context previous = caller.attach();
    try {
      return new SessionTunnel(ExecSession.open(connection, request));
    } catch (SwarmException e) {
      throw new IOException(Reason.of(e), e);
    } finally {
      caller.detach(previous);
    }
  }

  /** Returns the loopback address and the port to which clients connect. */
  public InetSocketAddress localAddress() {
    return forwarder.address();
  }

  /** Stops listening, and resets the open connections. */
  @Override
  public void close() {
    forwarder.close();
  }

  private record SessionTunnel(ExecSession session) implements Tunnel {
    @Override
    public void send(byte[] bytes, int length) throws IOException {
      session.stdin().write(bytes, 0, length);
    }

    @Override
    public void finishSending() throws IOException {
      session.stdin().close();
    }

    @Override
    public void receive(OutputStream out) throws IOException {
      try {
        var _ = session.transferTo(out, OutputStream.nullOutputStream());
      } catch (SwarmException e) {
        throw new IOException(Reason.of(e), e);
      }
    }

    @Override
    public void close() {
      session.close();
    }
  }
}
