import dev.swarm.node.SwarmNode;
import dev.swarm.node.Workload;
import dev.swarm.node.bootstrap.Bootstrap;
import dev.swarm.worker.engine.TaskContext;
import java.nio.file.Path;
import java.util.List;

public class OneTask {
  public static void main(String[] args) throws Exception {
    var peers = Bootstrap.of(List.of(args[1].split(",")), System.getenv("SWARM_SECRET"));
    var outbox = Workload.singleton("outbox", OneTask::send);
    var node = SwarmNode.builder(Path.of(args[0])).bootstrap(peers).workload(outbox).start();
    Runtime.getRuntime().addShutdownHook(new Thread(node::shutdown));
  }

  static void send(TaskContext task) throws InterruptedException {
    while (true) {
      System.out.println("sending mail");
      Thread.sleep(1000);
    }
  }
}
