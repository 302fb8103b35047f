package dev.swarm.host.grpc;

import io.grpc.LoadBalancerRegistry;
import io.grpc.NameResolverRegistry;
import io.grpc.internal.DnsNameResolverProvider;
import io.grpc.internal.PickFirstLoadBalancerProvider;

/**
 * Restores gRPC's default name resolver and load balancer. Several gRPC jars list their providers
 * in service files of the same name, and a fat jar keeps only one unless its build merges them.
 */
public final class GrpcProviders {
  private GrpcProviders() {}

  /** Must precede the creation of a channel's builder. Replaces no provider of the program. */
  public static synchronized void registerMissing() {
    NameResolverRegistry resolvers = NameResolverRegistry.getDefaultRegistry();
    if (resolvers.getProviderForScheme("dns") == null) {
      resolvers.register(new DnsNameResolverProvider());
    }
    LoadBalancerRegistry balancers = LoadBalancerRegistry.getDefaultRegistry();
    if (balancers.getProvider("pick_first") == null) {
      balancers.register(new PickFirstLoadBalancerProvider());
    }
  }
}
