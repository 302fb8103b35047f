import static dev.swarm.node.client.Specs.generic;
import static docker.swarmkit.v1.NodeSpec.Availability.DRAIN;
import static java.time.Duration.ofMinutes;

import com.example.GreeterEngine;
import dev.swarm.node.SwarmNode;
import dev.swarm.node.client.SwarmClient;

void main(String[] args) throws IOException {
  Path dir = Path.of(args[0]);
  String address = args[1]; // such as 127.0.0.1:2377
  try (var a = new GreeterEngine();
      var b = new GreeterEngine();
      var manager = SwarmNode.builder(dir.resolve("a")).engine(a).listen(address).start();
      var worker = SwarmNode.builder(dir.resolve("b")).engine(b).start()) {
    manager.init(address);
    SwarmClient swarm = manager.client();
    worker.join(swarm.joinTokens().worker(), address);
    var hello = swarm.services().create(generic("hello", "greeter", "world").replicas(3));
    hello.awaitRunning(ofMinutes(1));
    swarm.nodes().setAvailability(worker.id(), DRAIN);
    hello.awaitRunning(ofMinutes(1)).forEach(task -> IO.println("runs on " + task.getNodeId()));
  }
}
