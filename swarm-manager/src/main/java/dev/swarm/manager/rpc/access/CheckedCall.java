package dev.swarm.manager.rpc.access;

import com.google.protobuf.Message;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.report.event.UserRequest;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.manager.loop.Attribution;
import dev.swarm.manager.rpc.api.Replies;
import dev.swarm.manager.rpc.audit.AuditLog;
import dev.swarm.v1.DeployRequest;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.Status;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/** A call whose requests are checked, whose responses are filtered, and whose end is audited. */
final class CheckedCall<Q, R> extends SimpleForwardingServerCall<Q, R> {
  private final MethodAccess access;
  private final Permissions permissions;
  private final String caller;
  private final Supplier<Snapshot> state;
  private final AuditLog audit;
  private final AtomicBoolean recorded = new AtomicBoolean();
  private volatile String object = "";
  private volatile String change = "";
  private volatile boolean denied;

  CheckedCall(
      ServerCall<Q, R> call,
      MethodAccess access,
      Permissions permissions,
      String caller,
      Supplier<Snapshot> state,
      AuditLog audit) {
    super(call);
    this.access = access;
    this.permissions = permissions;
    this.caller = caller;
    this.state = state;
    this.audit = audit;
  }

  /** Returns the method's name without its package, such as {@code Control/CreateService}. */
  static String operation(ServerCall<?, ?> call) {
    String method = call.getMethodDescriptor().getFullMethodName();
    return method.substring(method.lastIndexOf('.') + 1);
  }

  /** Describes the call for the event history, once its request has arrived. */
  Attribution attribution() {
    if (!access.audited()) {
      return Attribution.NONE;
    }
    String operation = operation(this);
    String method = operation.substring(operation.indexOf('/') + 1);
    return new Attribution(
        Optional.of(new UserRequest(caller, method, object, change, access.role() == Role.ADMIN)));
  }

  Listener<Q> listener(Listener<Q> handler) {
    return new SimpleForwardingServerCallListener<>(handler) {
      private boolean isFirst = true;

      @Override
      @SuppressWarnings("unchecked") // a request is replaced only by one of its own type
      public void onMessage(Q message) {
        if (denied) {
          return;
        }
        Message request = (Message) message;
        Snapshot now = state.get();
        // The last part of a deploy that names a stack decides which stack is deployed.
        if (object.isEmpty()
            || (request instanceof DeployRequest part && !part.getStack().isEmpty())) {
          object = AuditedObject.of(request, now);
        }
        if (access.audited()
            && (isFirst || request instanceof DeployRequest)
            && change.length() < AuditLog.DETAIL_CHARS_MAX) {
          String earlier = change;
          change = (earlier + " " + AuditedChange.of(request, now)).strip();
        }
        isFirst = false;
        try {
          super.onMessage((Q) permissions.admit(access.role(), request, now));
        } catch (RejectedException e) {
          close(Replies.status(e.rejection()), new Metadata());
          denied = true;
        }
      }

      @Override
      public void onHalfClose() {
        if (!denied) {
          super.onHalfClose();
        }
      }

      @Override
      public void onCancel() {
        // The change may still be committed.
        record(Status.CANCELLED);
        super.onCancel();
      }

      @Override
      public void onComplete() {
        if (denied) {
          super.onCancel(); // the handler did not close the call
        } else {
          super.onComplete();
        }
      }
    };
  }

  @Override
  @SuppressWarnings("unchecked") // the filter keeps the type
  public void sendMessage(R message) {
    if (!permissions.isRestricted() && JoinTokenReads.isIn((Message) message)) {
      audit.record(caller, operation(this), "join tokens", "read");
    }
    super.sendMessage(
        permissions.isRestricted()
            ? (R)
                new ResponseFilter(permissions.user().orElseThrow(), state.get())
                    .apply(access.role(), (Message) message)
            : message);
  }

  @Override
  public void close(Status status, Metadata trailers) {
    if (!denied) {
      record(status);
      String message = status.getDescription();
      boolean isForViewer = permissions.isRestricted() && access.role() == Role.VIEWER;
      super.close(
          isForViewer && message != null
              ? status.withDescription(ResponseFilter.text(message))
              : status,
          trailers);
    }
  }

  /** Records no other error's message, which could quote an environment value. */
  private void record(Status status) {
    if (recorded.getAndSet(true)) {
      return;
    }
    if (status.getCode() == Status.Code.PERMISSION_DENIED) {
      audit.denied(
          caller, operation(this), object, Objects.requireNonNullElse(status.getDescription(), ""));
    } else if (access.audited()) {
      audit.record(caller, operation(this), object, RoleInterceptor.word(status.getCode()), change);
    }
  }
}
