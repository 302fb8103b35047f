import dev.swarm.node.SwarmNode;
import dev.swarm.node.Workload;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.worker.engine.TaskContext;
import java.nio.file.Path;
import java.util.List;

public class Shards {
  public static void main(String[] args) throws Exception {
    var peers = Bootstrap.of(List.of(args[1].split(",")), System.getenv("SWARM_SECRET"));
    var billing = Workload.sharded("billing", 6, Shards::bill);
    var node = SwarmNode.builder(Path.of(args[0])).bootstrap(peers).workload(billing).start();
    Runtime.getRuntime().addShutdownHook(new Thread(node::shutdown));
  }

  static void bill(TaskContext task) throws InterruptedException {
    while (true) {
      for (int customer = task.slot(); customer <= 12; customer += task.shards()) {
        System.out.println("billing customer " + customer);
      }
      Thread.sleep(1000);
    }
  }
}
