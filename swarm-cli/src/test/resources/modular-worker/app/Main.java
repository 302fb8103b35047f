package app;

import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.nio.file.Path;

/** The example's JoinAsWorker, which cannot be in a module because it has no package. */
final class Main {
  public static void main(String[] args) throws IOException {
    try (var engine = SimpleEngine.of("echo", task -> System.out.println(task.payload()));
        var node = WorkerNode.builder(Path.of(args[0])).engine(engine).start()) {
      node.join(System.getenv("JOIN_TOKEN"), args[1]);
      System.in.read();
    }
  }
}
