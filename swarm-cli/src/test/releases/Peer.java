import dev.swarm.node.SwarmNode;
import dev.swarm.node.bootstrap.Bootstrap;

/**
 * Runs one of two embedded copies that bootstrap a swarm, until it is killed. The arguments are the
 * copy's number (1 or 2) and its data directory. {@code ListedCopy} starts the copies again.
 */
void main(String[] arguments) throws IOException {
  int copy = Integer.parseInt(arguments[0]);
  String address = "127.0.0.1:" + (23790 + copy);
  Bootstrap bootstrap =
      Bootstrap.of(List.of("127.0.0.1:23793", "127.0.0.1:23794"), "recorded-secret-".repeat(2))
          .withListen(new InetSocketAddress("127.0.0.1", 23792 + copy));
  var builder = SwarmNode.builder(Path.of(arguments[1])).hostname("copy-" + copy);
  SwarmNode node = builder.listen(address).advertise(address).bootstrap(bootstrap).start();
  node.awaitReady(Duration.ofMinutes(1));
  while (!node.client().nodes().list().stream()
      .allMatch(
          peer -> peer.getSpec().getAnnotations().containsLabels("dev.swarm.bootstrap-peer"))) {
    LockSupport.parkNanos(Duration.ofMillis(100).toNanos());
  }
  Files.writeString(Path.of(arguments[1] + ".id"), node.id());
  IO.println("seated");
}
