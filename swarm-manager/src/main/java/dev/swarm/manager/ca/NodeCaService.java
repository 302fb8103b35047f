package dev.swarm.manager.ca;

import dev.swarm.core.control.node.Readmission;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.pki.ManagerProgram;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.tls.Caller;
import dev.swarm.manager.rpc.tls.CallerAddress;
import docker.swarmkit.v1.IssueNodeCertificateRequest;
import docker.swarmkit.v1.IssueNodeCertificateResponse;
import docker.swarmkit.v1.NodeCAGrpc;
import docker.swarmkit.v1.NodeCertificateStatusRequest;
import docker.swarmkit.v1.NodeCertificateStatusResponse;
import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;

/** Implements the NodeCA gRPC service, through which nodes request and renew their certificates. */
public final class NodeCaService extends NodeCAGrpc.NodeCAImplBase {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of(ManagerProgram.HEADER, Metadata.ASCII_STRING_MARSHALLER);
  private static final Context.Key<Boolean> MANAGER_CAPABLE =
      Context.keyWithDefault("swarm-manager-program", false);

  private final CertificateIssuer issuer;
  private final TokenGuesses guesses;

  public NodeCaService(CertificateIssuer issuer, TokenGuesses guesses) {
    this.issuer = issuer;
    this.guesses = guesses;
  }

  /**
   * Returns an interceptor that reads the header by which a caller declares that it speaks this
   * project's Raft protocol and so may join as a manager. Install it around this service.
   */
  public static ServerInterceptor program() {
    return new ServerInterceptor() {
      @Override
      public <Q, R> ServerCall.Listener<Q> interceptCall(
          ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        boolean keepsLog = ManagerProgram.LOG_VERSION.equals(headers.get(HEADER));
        return Contexts.interceptCall(
            Context.current().withValue(MANAGER_CAPABLE, keepsLog), call, headers, next);
      }
    };
  }

  @Override
  public void issueNodeCertificate(
      IssueNodeCertificateRequest request, StreamObserver<IssueNodeCertificateResponse> out) {
    NodeId caller = Caller.currentNode();
    boolean joins = caller.isNone() || !request.getToken().isEmpty();
    if (joins && !issuer.isKnownToken(request)) {
      Status wrong = guesses.wrong(CallerAddress.current());
      boolean comesBack = !request.getNodeId().isEmpty();
      out.onError(
          comesBack && wrong.getCode() == Status.Code.INVALID_ARGUMENT
              ? Replies.status(Readmission.refusal()).asRuntimeException()
              : wrong.asRuntimeException());
      return;
    }
    Replies.answer(issuer.issue(caller, MANAGER_CAPABLE.get(), request), out);
  }

  @Override
  public void nodeCertificateStatus(
      NodeCertificateStatusRequest request, StreamObserver<NodeCertificateStatusResponse> out) {
    try {
      out.onNext(issuer.status(new NodeId(request.getNodeId())));
      out.onCompleted();
    } catch (RejectedException e) {
      out.onError(Replies.status(e).asRuntimeException());
    }
  }
}
