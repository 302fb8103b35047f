import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.node.WorkerNode;
import java.io.IOException;
import java.nio.file.Path;

public class JoinAsWorker {
  public static void main(String[] args) throws IOException {
    try (var engine = SimpleEngine.of("echo", task -> System.out.println(task.payload()));
        var node = WorkerNode.builder(Path.of(args[0])).engine(engine).start()) {
      if (args.length > 1) { // later starts resume from the directory
        node.join(System.getenv("JOIN_TOKEN"), args[1]);
      }
      System.out.println("Press Enter to stop");
      System.in.read();
    }
  }
}
