import static dev.swarm.node.client.Specs.generic;
import static docker.swarmkit.v1.NodeSpec.Availability.DRAIN;
import static java.time.Duration.ofMinutes;

import com.example.GreeterEngine;
import dev.swarm.node.SwarmNode;
import java.nio.file.Path;

public class TwoNodes {
  public static void main(String[] args) throws Exception {
    String address = args[1]; // such as 127.0.0.1:2377
    try (var a = new GreeterEngine();
        var b = new GreeterEngine();
        var manager = SwarmNode.builder(Path.of(args[0], "a")).engine(a).listen(address).start();
        var worker = SwarmNode.builder(Path.of(args[0], "b")).engine(b).start()) {
      manager.init(address);
      var swarm = manager.client();
      worker.join(swarm.joinTokens().worker(), address);
      var hello = swarm.services().create(generic("hello", "greeter", "world").replicas(3));
      hello.awaitRunning(ofMinutes(1));
      swarm.nodes().setAvailability(worker.id(), DRAIN);
      hello.awaitRunning(ofMinutes(1)).forEach(t -> System.out.println("runs on " + t.getNodeId()));
    }
  }
}
