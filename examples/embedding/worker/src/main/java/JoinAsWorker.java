import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.node.WorkerNode;

void main(String[] args) throws IOException {
  try (var engine = SimpleEngine.of("echo", task -> IO.println(task.payload()));
      var node = WorkerNode.builder(Path.of(args[0])).engine(engine).start()) {
    if (args.length > 1) { // later starts resume from the directory
      node.join(System.getenv("JOIN_TOKEN"), args[1]);
    }
    IO.readln("Press Enter to stop\n");
  }
}
