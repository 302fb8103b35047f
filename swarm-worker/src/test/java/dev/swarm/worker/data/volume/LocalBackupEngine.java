package dev.swarm.worker.data.volume;

import dev.swarm.host.FileTrees;
import dev.swarm.worker.engine.VolumeStore;
import dev.swarm.worker.engine.support.BackupTools;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** An engine whose volumes are directories, and which runs the installed restic. Needs root. */
final class LocalBackupEngine implements VolumeStore, BackupTools {
  /** Mounts its first argument, if that is not empty, as the snapshot's data. */
  private static final String RESTIC =
      "[ -z \"$0\" ] || mount --bind \"$0\" data || exit; exec restic --no-cache \"$@\"";

  interface Action {
    void run() throws Exception;
  }

  private final Path root;
  private final Map<String, Volume> volumes = new HashMap<>();
  private final Map<String, Action> actions = new HashMap<>();

  /** "pause", "resume", and the kind of each snapshot: "seed", "temporary", "full" or "changes". */
  final List<String> steps = new ArrayList<>();

  LocalBackupEngine(Path root) {
    this.root = root;
  }

  /** Runs an action once, after the next such step. */
  void after(String step, Action action) {
    actions.put(step, action);
  }

  private void completed(String step) {
    steps.add(step);
    try {
      Objects.<Action>requireNonNullElse(actions.remove(step), () -> {}).run();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  @Override
  public List<Volume> list() {
    return List.copyOf(volumes.values());
  }

  @Override
  public List<Use> uses() {
    return List.of();
  }

  @Override
  public boolean sharesHostPaths() {
    return true;
  }

  @Override
  public Volume create(String name, Map<String, String> labels) {
    try {
      Path data = Files.createDirectories(root.resolve(name).resolve("_data"));
      return volumes.computeIfAbsent(
          name, key -> new Volume(name, "local", labels, Optional.of(data)));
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

  @Override
  public int run(Script script, Duration idleLimit, Predicate<String> out, Consumer<String> err)
      throws IOException {
    List<Bind> binds = script.binds();
    String data = binds.size() > 1 ? binds.get(1).source().toString() : "";
    Path errors = root.resolve("errors");
    ProcessBuilder command = new ProcessBuilder("unshare", "--mount", "sh", "-c", RESTIC, data);
    command.command().addAll(script.arguments());
    command.environment().putAll(script.secrets());
    command.directory((binds.isEmpty() ? root : binds.getFirst().source()).toFile());
    Process restic = command.redirectError(errors.toFile()).start();
    try (BufferedReader lines = restic.inputReader()) {
      for (String line : lines.lines().toList()) {
        var _ = out.test(line);
      }
    }
    int exitCode = restic.onExit().join().exitValue();
    Files.readAllLines(errors).forEach(err);
    if (script.arguments().getFirst().equals("backup")) {
      completed(kindOf(script.arguments()));
    }
    return exitCode;
  }

  private static String kindOf(List<String> arguments) {
    boolean readsAll = arguments.contains("--force");
    if (arguments.stream().anyMatch(argument -> argument.startsWith("volume="))) {
      return readsAll ? "full" : "changes";
    }
    return readsAll ? "seed" : "temporary";
  }

  @Override
  public Pause pauseWriters(
      String image, Set<String> names, Duration limit, Consumer<Duration> lasted) {
    completed("pause");
    return new Pause() {
      @Override
      public void verify() {}

      @Override
      public void close() {
        completed("resume");
      }
    };
  }

  @Override
  public void removeLeftovers() {}
}
