package dev.swarm.node;

import com.sun.management.HotSpotDiagnosticMXBean;
import java.io.File;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;

/**
 * A program that deploys {@link WebApplication} several times, each time in a new class loader, and
 * then waits until all loaders are collected. Its main thread outlives them, as a request thread
 * does. Only the application's loaders see the libraries.
 */
final class ServletContainer {
  /** Shorter than the library's longer timers, which must not hold a loader. */
  private static final Duration RELEASE_LIMIT = Duration.ofSeconds(25);

  /** The context class loader of the thread that calls the application. */
  enum ContextLoader {
    APPLICATION,
    CONTAINER,
    EMPTY
  }

  private ServletContainer() {}

  /** Takes a directory, the class path, the ports, and a {@link ContextLoader} for each deploy. */
  public static void main(String[] args) throws Exception {
    Path directory = Path.of(args[0]);
    List<URL> classPath = new ArrayList<>();
    for (String entry : args[1].split(File.pathSeparator, -1)) {
      classPath.add(Path.of(entry).toUri().toURL());
    }
    List<Integer> ports = Arrays.stream(args[2].split(",", -1)).map(Integer::valueOf).toList();
    List<WeakReference<ClassLoader>> loaders = new ArrayList<>();
    for (String context : List.of(args).subList(3, args.length)) {
      loaders.add(deploy(classPath, ContextLoader.valueOf(context), directory, ports));
    }
    awaitCollection(loaders, directory.resolve("heap.hprof"));
  }

  private static WeakReference<ClassLoader> deploy(
      List<URL> classPath, ContextLoader context, Path directory, List<Integer> ports)
      throws Exception {
    Thread thread = Thread.currentThread();
    ClassLoader container = thread.getContextClassLoader();
    try (var loader =
        new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
      thread.setContextClassLoader(
          switch (context) {
            case APPLICATION -> loader;
            case CONTAINER -> container;
            case EMPTY -> new ClassLoader(null) {};
          });
      var application =
          (Callable<?>)
              loader
                  .loadClass("dev.swarm.node.WebApplication")
                  .getConstructor(Path.class, List.class)
                  .newInstance(directory, ports);
      System.out.println("a task logged " + application.call());
      return new WeakReference<>(loader);
    } finally {
      thread.setContextClassLoader(container);
    }
  }

  private static void awaitCollection(List<WeakReference<ClassLoader>> loaders, Path dump)
      throws IOException, InterruptedException {
    long start = System.nanoTime();
    while (!loaders.stream().allMatch(loader -> loader.refersTo(null))) {
      if (System.nanoTime() - start > RELEASE_LIMIT.toNanos()) {
        ManagementFactory.getPlatformMXBean(HotSpotDiagnosticMXBean.class)
            .dumpHeap(dump.toString(), true);
        throw new AssertionError(
            "a class loader is still reachable: see %s and the threads %s"
                .formatted(dump, Thread.getAllStackTraces().keySet()));
      }
      System.gc();
      Thread.sleep(500);
    }
    System.out.println("all class loaders were collected");
  }
}
