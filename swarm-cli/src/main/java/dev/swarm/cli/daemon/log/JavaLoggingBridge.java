package dev.swarm.cli.daemon.log;

import org.slf4j.bridge.SLF4JBridgeHandler;

/** Redirects {@code java.util.logging}, which gRPC uses, to the daemon log. */
public final class JavaLoggingBridge {
  private JavaLoggingBridge() {}

  public static void bridge() {
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
  }
}
