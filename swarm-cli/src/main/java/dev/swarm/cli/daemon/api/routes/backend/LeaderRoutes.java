package dev.swarm.cli.daemon.api.routes.backend;

import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import io.grpc.Channel;
import io.grpc.stub.AbstractStub;
import java.util.function.Function;

/** Extension routes that call one gRPC service of the leader, through a stub of type {@code S}. */
public abstract class LeaderRoutes<S extends AbstractStub<S>> {
  protected final LeaderGrpcClient swarm;
  private final Function<Channel, S> stubs;

  protected LeaderRoutes(LeaderGrpcClient swarm, Function<Channel, S> stubs) {
    this.swarm = swarm;
    this.stubs = stubs;
  }

  /** Returns a stub for the request's caller, and fails like {@link LeaderGrpcClient#control}. */
  protected final S leader() {
    return swarm.stub(stubs);
  }

  /** Looks up the service that the request's path names. */
  protected final String serviceId(ApiExchange exchange) {
    return swarm.service(exchange.variable("id"), false).getId();
  }

  /** Returns the stack that the request's path names. */
  protected static String stackName(ApiExchange exchange) {
    String name = exchange.variable("id");
    if (name.isBlank()) {
      throw ApiErrorException.missingName("stack");
    }
    return name;
  }
}
