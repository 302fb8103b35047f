import dev.swarm.compose.ComposeFile;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.DeployOptions;
import dev.swarm.v1.ProcessSpec;
import dev.swarm.worker.engine.SimpleEngine;
import dev.swarm.worker.engine.TaskContext;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

public class DeployStack {
  public static void main(String[] args) throws IOException {
    String address = args[1]; // such as 127.0.0.1:2377
    ComposeFile file = ComposeFile.read(Path.of(args[2])); // such as shop.yml
    try (var engine = SimpleEngine.of("process", DeployStack::run);
        var node = SwarmNode.builder(Path.of(args[0])).engine(engine).listen(address).start()) {
      node.init(address);
      var stacks = node.client().stacks();
      stacks
          .plan("shop", file)
          .getServicesList()
          .forEach(s -> System.out.println("plans " + s.getName()));
      var deploy = stacks.deploy("shop", file, DeployOptions.defaults().ordered());
      var status = deploy.await(Duration.ofMinutes(1));
      status
          .getServicesList()
          .forEach(s -> System.out.println(s.getName() + " runs " + s.getDone()));
    }
  }

  /** Runs the command of a service that has "runtime: process". */
  static void run(TaskContext task) throws IOException, InterruptedException {
    var spec = task.task().getSpec().getGeneric().getPayload().unpack(ProcessSpec.class);
    Process process = new ProcessBuilder(spec.getCommandList()).start();
    try {
      if (process.waitFor() != 0) {
        throw new IOException("exit code " + process.exitValue());
      }
    } finally {
      process.destroy();
    }
  }
}
