import com.google.protobuf.ByteString;
import dev.swarm.node.client.Services;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import docker.swarmkit.v1.SecretSpec;

/**
 * Declares services without a version, and rolls them back as an operator would. {@code
 * FeatureLevel11Checks} repeats the declarations. The argument is a credential file.
 */
void main(String[] arguments) throws IOException {
  try (SwarmClient swarm = SwarmClient.connect(Path.of(arguments[0]))) {
    Services services = swarm.services();
    for (String value : List.of("old", "new")) {
      SecretSpec.Builder key = SecretSpec.newBuilder().setData(ByteString.copyFromUtf8(value));
      key.getAnnotationsBuilder().setName("ranker-key");
      swarm.secrets().apply(key.build(), false);
      services
          .declare(Specs.generic("ranker", "rank", "v1").secret("ranker-key").replicas(0))
          .awaitRunning(Duration.ofMinutes(1));
    }
    services.rollback("ranker");
    // Afterwards, the previous spec no longer shows the rollback.
    services.update("ranker", ranker -> ranker.label("checked", "yes"));

    // No node has this runtime, so the second rollout is unfinished.
    services.declare(Specs.generic("crawler", "crawl", "v1").replicas(2));
    services.declare(Specs.generic("crawler", "crawl", "v2").replicas(2));
    services.rollback("crawler");
    services.scale("crawler", 4);

    services.declareChanges(Specs.generic("mapper", "map", "v1").replicas(0));
  }
}
