package dev.swarm.cli.client.command.stack;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.spec.ProjectLabels;
import dev.swarm.host.FileTrees;
import dev.swarm.v1.ExecStart;
import dev.swarm.worker.engine.Engine;
import dev.swarm.worker.engine.EngineOffer;
import dev.swarm.worker.engine.TaskCommand;
import dev.swarm.worker.engine.Unit;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.support.ForwardingEngine;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.Task;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Gives an engine volumes, which are directories, and commands in its tasks. A command prints its
 * task's image and its own words. A task with the image "migrating" never finishes starting.
 */
final class VolumeEngine extends ForwardingEngine {
  private final Path root;
  private final Store store = new Store();

  VolumeEngine(Engine engine, Path root) {
    super(engine);
    this.root = root;
  }

  @Override
  public CompletionStage<EngineOffer> describe() {
    return super.describe()
        .thenApply(offer ->
            new EngineOffer(
                offer.platform(),
                offer.resources(),
                offer.engine().toBuilder().addPlugins(ProjectLabels.PLUGIN).build()));
  }

  @Override
  public CompletionStage<Unit> start(Task task) {
    task.getSpec().getContainer().getMountsList().stream()
        .filter(mount -> mount.getType() == Mount.Type.VOLUME)
        .forEach(mount -> store.create(mount.getSource(), mount.getVolumeOptions().getLabelsMap()));
    boolean hangs = task.getSpec().getContainer().getImage().startsWith("migrating");
    return hangs ? new CompletableFuture<>() : super.start(task);
  }

  @Override
  public CompletionStage<TaskCommand> exec(Task task, ExecStart start) {
    String line =
        task.getSpec().getContainer().getImage()
            + " ran "
            + String.join(" ", start.getCommandList());
    return CompletableFuture.completedFuture(new Echo(line));
  }

  @Override
  public Optional<VolumeStore> volumes() {
    return Optional.of(store);
  }

  private final class Store implements VolumeStore {
    private final Map<String, Volume> volumes = new ConcurrentHashMap<>();

    @Override
    public List<Volume> list() {
      return List.copyOf(volumes.values());
    }

    @Override
    public List<Use> uses() {
      return List.of();
    }

    @Override
    public Volume create(String name, Map<String, String> labels) {
      try {
        Path data = Files.createDirectories(root.resolve(name).resolve("_data"));
        return volumes.computeIfAbsent(
            name, _ -> new Volume(name, "local", labels, Optional.of(data)));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    @Override
    public void remove(String name) {
      try {
        FileTrees.delete(root.resolve(name));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      volumes.remove(name);
    }
  }

  private static final class Echo implements TaskCommand {
    private final Iterator<Output> output;

    Echo(String line) {
      output = List.of(new Output(false, ByteString.copyFromUtf8(line + "\n"))).iterator();
    }

    @Override
    public Optional<Output> read() {
      return output.hasNext() ? Optional.of(output.next()) : Optional.empty();
    }

    @Override
    public void write(ByteString bytes) {}

    @Override
    public void closeInput() {}

    @Override
    public void resize(int rows, int columns) {}

    @Override
    public int awaitExit() {
      return 0;
    }

    @Override
    public void close() {}
  }
}
