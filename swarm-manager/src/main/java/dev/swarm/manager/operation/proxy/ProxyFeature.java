package dev.swarm.manager.operation.proxy;

import dev.swarm.manager.loop.FeatureContext;

/** Starts and stops a manager's control of the HTTPS proxy and its certificates. */
public final class ProxyFeature {
  private final FeatureContext context;
  private final ProxyHost host;
  private final ProxyRunner runner;

  public ProxyFeature(FeatureContext context, String advertisedHost) {
    this.context = context;
    host =
        new NetworkProxyHost(advertisedHost, context.random(), context.clock(), context.blocking());
    runner = new ProxyRunner(context.control(), host, context.logEvents(), context.clock());
    context.control().listen(runner);
  }

  public ProxyService newService() {
    return new ProxyService(context.control(), host, context.clock());
  }

  public void close() {
    runner.leading(false);
  }
}
