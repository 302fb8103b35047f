package dev.swarm.compose.build;

import dev.swarm.host.IoFutures;
import dev.swarm.host.NodeThreads;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One build without tags, which runs in the background and withholds its output. Thread-safe. */
final class EarlyBuild {
  private static final int CANCEL_SECONDS_MAX = 2;

  private final String platform;
  private final FutureTask<Optional<String>> imageId;
  private final List<String> withheld = new ArrayList<>();
  private Consumer<String> output = withheld::add;
  private @Nullable Process docker;
  private boolean cancelled;

  /** {@code result} returns the ID to use for a built image's ID, also if nothing awaits it. */
  EarlyBuild(ProjectImages images, String service, String platform, UnaryOperator<String> result) {
    this.platform = platform;
    imageId = new FutureTask<>(() -> run(images, service).map(result));
    NodeThreads.start(imageId);
  }

  private Optional<String> run(ProjectImages images, String service) throws IOException {
    return ImageIdFile.capture(
        flags -> images.buildUntagged(service, platform, flags, this::print, this::started),
        flags -> {});
  }

  private synchronized void print(String line) {
    output.accept(line);
  }

  private synchronized void started(Process process) {
    docker = process;
    if (cancelled) {
      endProcess();
    }
  }

  String platform() {
    return platform;
  }

  /** Shows the build's output, and returns the image's ID if docker has reported one. */
  Optional<String> await(Consumer<String> display) throws IOException {
    synchronized (this) {
      withheld.forEach(display);
      withheld.clear();
      output = display;
    }
    return IoFutures.await(imageId);
  }

  /** Ends the build if it is still running. */
  void cancel() {
    endProcess();
    try {
      var _ = imageId.get(CANCEL_SECONDS_MAX, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      // The result is not needed.
    }
  }

  private synchronized void endProcess() {
    cancelled = true;
    if (docker != null && docker.isAlive()) {
      // An older docker does not forward the signal to its buildx plugin.
      docker.descendants().forEach(ProcessHandle::destroy);
      docker.toHandle().destroy();
    }
  }
}
