package dev.swarm.manager.loop;

import dev.swarm.core.report.event.UserRequest;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Verdict;
import io.grpc.Context;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The user's request, if any, to which the event history attributes a change. {@link
 * ControlLoop#submit} finds it in the gRPC context. An asynchronous stage has no such context, so a
 * handler that submits from one applies {@link #of} itself.
 */
public record Attribution(Optional<UserRequest> request) {
  public static final Attribution NONE = new Attribution(Optional.empty());

  private static final Context.Key<Supplier<Attribution>> KEY =
      Context.keyWithDefault("swarm-attribution", () -> NONE);

  record Attributed<R>(UserRequest request, Decision<R> decision) implements Decision<R> {
    @Override
    public Verdict<R> decide(Snapshot draft, Decision.Context context) {
      return decision.decide(draft, context);
    }
  }

  public static Attribution current() {
    return KEY.get().get();
  }

  /** Returns the context for a call. It starts before the request is known. */
  public static Context context(Supplier<Attribution> attribution) {
    return Context.current().withValue(KEY, attribution);
  }

  /** Runs an asynchronous stage of a call with this attribution. */
  public void run(Runnable handler) {
    context(() -> this).run(handler);
  }

  /** Returns the decision to submit. It must not be wrapped again. */
  public <R> Decision<R> of(Decision<R> decision) {
    return request.isEmpty() || decision instanceof Attributed<R>
        ? decision
        : new Attributed<>(request.get(), decision);
  }
}
