package app;

import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.nio.file.Path;

/** The example's JoinAsWorker, which cannot be in a module because it has no package. */
final class Main {
  void main(String[] args) throws IOException {
    try (var engine = SimpleEngine.of("echo", task -> IO.println(task.payload()));
        var node = WorkerNode.builder(Path.of(args[0])).engine(engine).start()) {
      node.join(System.getenv("JOIN_TOKEN"), args[1]);
      IO.readln();
    }
  }
}
