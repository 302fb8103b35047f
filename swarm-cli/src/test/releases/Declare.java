import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;

/**
 * Declares a service with the release's Java client, which computes the stored digest. {@code
 * FeatureLevel9Checks} repeats the declaration. The argument is a credential file.
 */
void main(String[] arguments) throws IOException {
  try (SwarmClient swarm = SwarmClient.connect(Path.of(arguments[0]))) {
    var indexer = Specs.generic("indexer", "search", "v5").label("team", "search").sharded();
    swarm.services().apply(indexer.replicas(2), 5);
    swarm.services().scale("indexer", 3);
  }
}
