package dev.swarm.host.grpc;

import dev.swarm.core.control.node.LogLineage;
import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Adds the lineage of this node's Raft log to the calls whose answers can demote or remove the
 * node, so that a rival's manager refuses them. Thread-safe.
 */
public final class LineageSender implements ClientInterceptor {
  public static final Metadata.Key<String> LINEAGE =
      Metadata.Key.of("swarm-log-lineage", Metadata.ASCII_STRING_MARSHALLER);

  /** In the reply of a manager whose log has replaced the caller's. */
  public static final Metadata.Key<String> SUCCESSOR =
      Metadata.Key.of("swarm-log-successor", Metadata.ASCII_STRING_MARSHALLER);

  private static final String ISSUE = "IssueNodeCertificate";
  private static final Set<String> METHODS = Set.of("Session", "Prepare", "Enter", ISSUE);

  private final Supplier<Optional<LogLineage>> own;
  private volatile Optional<LogLineage.Relation> issuer = Optional.empty();

  public LineageSender(Supplier<Optional<LogLineage>> own) {
    this.own = own;
  }

  /** Who answered the last request for a certificate; empty if the node had no known log. */
  public Optional<LogLineage.Relation> lastIssuer() {
    return issuer;
  }

  @Override
  public <Q, R> ClientCall<Q, R> interceptCall(
      MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
    ClientCall<Q, R> call = next.newCall(method, options);
    String name = String.valueOf(method.getBareMethodName());
    if (!METHODS.contains(name)) {
      return call;
    }
    boolean issues = name.equals(ISSUE);
    if (issues) {
      issuer = Optional.empty();
    }
    Optional<LogLineage> lineage = own.get();
    if (lineage.isEmpty()) {
      return call;
    }
    return new SimpleForwardingClientCall<>(call) {
      @Override
      public void start(Listener<R> listener, Metadata headers) {
        headers.put(LINEAGE, lineage.get().text());
        super.start(issues ? recordingIssuer(listener) : listener, headers);
      }
    };
  }

  private <R> ClientCall.Listener<R> recordingIssuer(ClientCall.Listener<R> listener) {
    return new SimpleForwardingClientCallListener<>(listener) {
      @Override
      public void onHeaders(Metadata headers) {
        boolean succeeds = headers.containsKey(SUCCESSOR);
        issuer = Optional.of(succeeds ? LogLineage.Relation.SUCCESSOR : LogLineage.Relation.SAME);
        super.onHeaders(headers);
      }
    };
  }
}
