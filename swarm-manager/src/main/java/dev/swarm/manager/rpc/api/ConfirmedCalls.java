package dev.swarm.manager.rpc.api;

import com.google.common.base.CaseFormat;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.control.PreviewBasis;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.RetriedRequest;
import dev.swarm.core.report.preview.Confirmation;
import dev.swarm.manager.rpc.tls.RequestIds;
import dev.swarm.v1.ChangeStackRequest;
import dev.swarm.v1.PreviewRequest;
import dev.swarm.v1.PreviewedOperation;
import io.grpc.ClientInterceptor;
import io.grpc.Context;
import io.grpc.ForwardingServerCallListener.SimpleForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.stub.MetadataUtils;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Previews a confirmed request again, and runs its handler only if the user has seen every
 * consequence. A call without a preview, such as a read, ignores the confirmation.
 */
public final class ConfirmedCalls implements ServerInterceptor {
  private static final Metadata.Key<String> HEADER =
      Metadata.Key.of("swarm-confirmation", Metadata.ASCII_STRING_MARSHALLER);

  private final WhatIfService whatIf;
  private final PreviewsService previews;

  public ConfirmedCalls(WhatIfService whatIf, PreviewsService previews) {
    this.whatIf = whatIf;
    this.previews = previews;
  }

  /** Returns an interceptor that sends a preview's confirmation with all its calls. */
  public static ClientInterceptor with(String confirmation) {
    return MetadataUtils.newAttachHeadersInterceptor(headers(confirmation));
  }

  public static Metadata headers(String confirmation) {
    Metadata headers = new Metadata();
    headers.put(HEADER, confirmation);
    return headers;
  }

  @Override
  public <Q, R> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
    String confirmation = headers.get(HEADER);
    if (confirmation == null) {
      return next.startCall(call, headers);
    }
    return new SimpleForwardingServerCallListener<>(next.startCall(call, headers)) {
      private @Nullable PreviewRequest previewed;

      @Override
      public void onMessage(Q request) {
        previewed = previewOf(call.getMethodDescriptor(), (Message) request);
        super.onMessage(request);
      }

      // The handler of a unary call runs when the client has closed its half of the call.
      @Override
      public void onHalfClose() {
        if (previewed == null) {
          super.onHalfClose();
          return;
        }
        Context context = Context.current();
        var _ =
            check(confirmation, previewed)
                .thenAccept(checked -> {
                  // A cancelled call ends the simulation early, so its check is incomplete.
                  if (!context.isCancelled()) {
                    RequestIds.with(context, checked).run(super::onHalfClose);
                  }
                })
                .exceptionally(failure -> {
                  call.close(Replies.status(failure), new Metadata());
                  return null;
                });
      }
    };
  }

  private CompletionStage<RetriedRequest> check(String text, PreviewRequest request) {
    Permissions caller = Replies.caller();
    return whatIf.simulate((backlog, timedOut) -> {
      Confirmation confirmation = Confirmation.parse(text);
      Refuse.ifPresent(confirmation.refusal(previews.preview(request, caller, backlog, timedOut)));
      return new RetriedRequest(
          confirmation.requestId(), Optional.of(new PreviewBasis(backlog.snapshot())));
    });
  }

  /** Each field of {@link PreviewedOperation} is named after the method that it previews. */
  public static @Nullable PreviewRequest previewOf(MethodDescriptor<?, ?> method, Message request) {
    if (request instanceof ChangeStackRequest change) {
      return PreviewRequest.newBuilder().addAllOperations(change.getOperationsList()).build();
    }
    String name =
        CaseFormat.UPPER_CAMEL.to(
            CaseFormat.LOWER_UNDERSCORE, Objects.requireNonNull(method.getBareMethodName()));
    FieldDescriptor field = PreviewedOperation.getDescriptor().findFieldByName(name);
    if (field == null || !field.getMessageType().equals(request.getDescriptorForType())) {
      return null;
    }
    return PreviewRequest.newBuilder()
        .addOperations(PreviewedOperation.newBuilder().setField(field, request))
        .build();
  }
}
