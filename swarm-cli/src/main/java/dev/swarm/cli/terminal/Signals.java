package dev.swarm.cli.terminal;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/**
 * Installs signal handlers. Uses {@code sun.misc.Signal} by reflection, because a direct reference
 * causes a compiler warning that cannot be suppressed.
 */
public final class Signals {
  private Signals() {}

  /** Runs {@code action} on a separate thread for each signal of this name, such as HUP. */
  public static void handle(String name, Runnable action) {
    try {
      Class<?> signal = Class.forName("sun.misc.Signal");
      Class<?> handler = Class.forName("sun.misc.SignalHandler");
      Object handlerProxy =
          Proxy.newProxyInstance(
              Signals.class.getClassLoader(),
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
          .invoke(null, signal.getConstructor(String.class).newInstance(name), handlerProxy);
    } catch (InvocationTargetException e) {
      throw new IllegalStateException(
          "this JVM does not allow a handler for SIG" + name, e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("this JVM does not support a handler for SIG" + name, e);
    }
  }
}
