package dev.swarm.cli.node.daemon;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/**
 * Installs a SIGHUP handler. Uses {@code sun.misc.Signal} by reflection, because a direct reference
 * causes a compiler warning that cannot be suppressed.
 */
final class SighupHandler {
  private SighupHandler() {}

  /** Runs {@code action} on a separate thread for each SIGHUP. */
  static void onSignal(Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object ours =
          Proxy.newProxyInstance(
              SighupHandler.class.getClassLoader(),
              new Class<?>[] {handler},
              (proxy, method, arguments) -> {
                if (!method.getName().equals("handle")) {
                  return method.invoke(action, arguments);
                }
                action.run();
                return null;
              });
      signal
          .getMethod("handle", signal, handler)
          .invoke(null, signal.getConstructor(String.class).newInstance("HUP"), ours);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(
          "cannot enable configuration reload: this JVM does not allow a SIGHUP handler",
          e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException(
          "cannot enable configuration reload on SIGHUP: this JVM does not support signal"
              + " handlers",
          e);
    }
  }
}
