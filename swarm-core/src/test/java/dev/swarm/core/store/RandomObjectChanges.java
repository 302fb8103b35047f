package dev.swarm.core.store;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.Secret;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.DataVersion;
import dev.swarm.v1.StackRevision;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** Generates changes to the objects that do not depend on nodes, services or tasks. */
final class RandomObjectChanges {
  private RandomObjectChanges() {}

  static Change next(Random dice) {
    String id = "o" + dice.nextInt(2);
    boolean put = dice.nextInt(3) > 0;
    List<Change> changes =
        List.of(
            put ? new Change.PutSecret(secret(id, dice)) : new Change.RemoveSecret(id),
            put ? new Change.PutConfig(config(id, dice)) : new Change.RemoveConfig(id),
            put ? new Change.PutInvitation(invitation(id, dice)) : new Change.RemoveInvitation(id),
            put
                ? new Change.PutStackRevision(
                    StackRevision.newBuilder().setStack(id).setNumber(dice.nextInt(3)).build())
                : new Change.RemoveStackRevision(id, dice.nextInt(3)),
            new Change.SetDataVersion(
                dice.nextBoolean() ? DataKind.DATA_KIND_SECRET : DataKind.DATA_KIND_CONFIG,
                id,
                DataVersion.newBuilder()
                    .setNumber(1 + dice.nextInt(3))
                    .setSuperseded(dice.nextBoolean())
                    .build()));
    return changes.get(dice.nextInt(changes.size()));
  }

  private static Secret secret(String id, Random dice) {
    var secret = docker.swarmkit.v1.Secret.newBuilder().setInternal(dice.nextBoolean());
    secret.getSpecBuilder().getAnnotationsBuilder().setName("name" + dice.nextInt(2));
    secret.getDataVersionBuilder().getRevokedValuesBuilder().setKey(ByteString.copyFromUtf8("key"));
    return new Secret(id, Meta.NONE, secret.build());
  }

  private static Config config(String id, Random dice) {
    var config = docker.swarmkit.v1.Config.newBuilder();
    config.getSpecBuilder().getAnnotationsBuilder().setName("name" + dice.nextInt(2));
    return new Config(id, Meta.NONE, config.build());
  }

  private static Invitation invitation(String id, Random dice) {
    return new Invitation(
        id,
        Meta.NONE,
        "digest" + dice.nextInt(2),
        Optional.of(Instant.ofEpochMilli(1 + dice.nextInt(1000))).filter(_ -> dice.nextBoolean()),
        dice.nextInt(5),
        dice.nextInt(5),
        NodeSpec.newBuilder()
            .setDesiredRole(dice.nextBoolean() ? NodeRole.MANAGER : NodeRole.WORKER)
            .build());
  }
}
