package dev.swarm.core.store;

import com.google.protobuf.ByteString;
import com.google.protobuf.Timestamp;
import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.model.BackupObject;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Config;
import dev.swarm.core.model.DeclaredService;
import dev.swarm.core.model.Deploy;
import dev.swarm.core.model.DeployPart;
import dev.swarm.core.model.HostPath;
import dev.swarm.core.model.Invitation;
import dev.swarm.core.model.KeptVolumes;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.NodeVolume;
import dev.swarm.core.model.PathHome;
import dev.swarm.core.model.Project;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.RequestReceipt;
import dev.swarm.core.model.RolloutHistory;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.ServiceDeclaration;
import dev.swarm.core.model.StoredEvent;
import dev.swarm.core.model.TaskInstance;
import dev.swarm.core.model.UnmarkedVolumes;
import dev.swarm.core.model.User;
import dev.swarm.core.model.UserAccess;
import dev.swarm.core.model.VolumeOperation;
import dev.swarm.core.model.VolumeOperation.Phase;
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.log.v1.Resubmission;
import dev.swarm.v1.BackupData;
import dev.swarm.v1.BackupOperation;
import dev.swarm.v1.ClusterVolumeState;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.DataVersion;
import dev.swarm.v1.Declaration;
import dev.swarm.v1.DeclarationSet;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.Deployment;
import dev.swarm.v1.DomainRecord;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.HostPathContent;
import dev.swarm.v1.HostPathState;
import dev.swarm.v1.ImageBlob;
import dev.swarm.v1.ImageContent;
import dev.swarm.v1.KeptVolumeSet;
import dev.swarm.v1.PathHomeState;
import dev.swarm.v1.ProjectState;
import dev.swarm.v1.ProxyData;
import dev.swarm.v1.ReceiverInfo;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.ServiceRollout;
import dev.swarm.v1.StackRevision;
import dev.swarm.v1.StackSpec;
import dev.swarm.v1.UserAccessSpec;
import dev.swarm.v1.UserSpec;
import docker.swarmkit.v1.InstanceInfo;
import docker.swarmkit.v1.NodeRole;
import docker.swarmkit.v1.NodeSpec;
import docker.swarmkit.v1.ServiceSpec;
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
    NodeVolume copy =
        NodeVolume.of(id, new NodeId("n" + dice.nextInt(2)))
            .withState(NodeVolume.State.values()[dice.nextInt(3)])
            .withServices(List.of("db"))
            .withLoss(new NodeId("n2"), dice.nextBoolean());
    VolumeWriter writer =
        new VolumeWriter(
            "db",
            1,
            id,
            Meta.NONE,
            id,
            copy.node(),
            List.of(new NodeId("n2")),
            dice.nextBoolean(),
            "host",
            "192.0.2.1");
    VolumeOperation move =
        VolumeOperation.of(id, List.of(id), copy.node(), new NodeId("n2"), Phase.COPYING)
            .nextAttempt()
            .in(Phase.values()[dice.nextInt(Phase.values().length)], "why");
    Deploy deploy =
        new Deploy(
            Meta.NONE,
            Deployment.newBuilder()
                .setStack(id)
                .setStateValue(dice.nextInt(6))
                .addPending(DeployStep.newBuilder().setName("web"))
                .build());
    StackSpec.Builder object = StackSpec.newBuilder();
    object.addSecretsBuilder().setData(ByteString.copyFromUtf8("value" + dice.nextInt(2)));
    List<Change> changes =
        List.of(
            put ? new Change.PutSecret(secret(id, dice)) : new Change.RemoveSecret(id),
            put ? new Change.PutConfig(config(id, dice)) : new Change.RemoveConfig(id),
            put ? new Change.PutInvitation(invitation(id, dice)) : new Change.RemoveInvitation(id),
            put
                ? new Change.PutStackRevision(
                    StackRevision.newBuilder().setStack(id).setNumber(dice.nextInt(3)).build())
                : new Change.RemoveStackRevision(id, dice.nextInt(3)),
            put
                ? new Change.Put<>(StoredKinds.VOLUMES, copy)
                : new Change.Remove(StoredKinds.VOLUMES, copy.id()),
            put
                ? new Change.Put<>(StoredKinds.VOLUME_WRITERS, writer)
                : new Change.Remove(StoredKinds.VOLUME_WRITERS, writer.id()),
            put
                ? new Change.Put<>(StoredKinds.VOLUME_OPERATIONS, move)
                : new Change.Remove(StoredKinds.VOLUME_OPERATIONS, id),
            put
                ? new Change.Put<>(StoredKinds.DEPLOYS, deploy)
                : new Change.Remove(StoredKinds.DEPLOYS, id),
            put
                ? new Change.Put<>(
                    StoredKinds.DEPLOY_PARTS, new DeployPart(id, Meta.NONE, "shop", object.build()))
                : new Change.Remove(StoredKinds.DEPLOY_PARTS, id),
            put
                ? new Change.Put<>(
                    StoredKinds.ROLLOUTS,
                    new RolloutHistory(
                        id,
                        Meta.NONE,
                        List.of(
                            ServiceRollout.newBuilder()
                                .setId(7)
                                .setOutcome(ServiceRollout.Outcome.ABORTED)
                                .build()),
                        Optional.of(ServiceSpec.getDefaultInstance()),
                        Optional.of(
                            Resubmission.newBuilder()
                                .setRolledBackAt(Timestamp.newBuilder().setSeconds(7))
                                .build())))
                : new Change.Remove(StoredKinds.ROLLOUTS, id),
            put
                ? new Change.Put<>(StoredKinds.USERS, user(id, dice))
                : new Change.Remove(StoredKinds.USERS, id),
            put
                ? new Change.Put<>(StoredKinds.PUSHED_IMAGES, pushedImage(id, dice))
                : new Change.Remove(StoredKinds.PUSHED_IMAGES, pushedImage(id, dice).id()),
            put
                ? new Change.Put<>(
                    StoredKinds.TASK_INSTANCES,
                    new TaskInstance(id, Meta.NONE, InstanceInfo.newBuilder().setRunId(id).build()))
                : new Change.Remove(StoredKinds.TASK_INSTANCES, id),
            put
                ? new Change.Put<>(StoredKinds.REQUEST_RECEIPTS, new RequestReceipt(id, Meta.NONE))
                : new Change.Remove(StoredKinds.REQUEST_RECEIPTS, id),
            put
                ? new Change.Put<>(StoredKinds.USER_ACCESS, userAccess(dice))
                : new Change.Remove(StoredKinds.USER_ACCESS, UserAccess.ID),
            put
                ? new Change.Put<>(
                    StoredKinds.ALERT_RECEIVERS,
                    new AlertReceiver(
                        Meta.NONE,
                        ReceiverInfo.newBuilder()
                            .setSpec(ReceiverSpec.newBuilder().setName(id))
                            .build()))
                : new Change.Remove(StoredKinds.ALERT_RECEIVERS, id),
            put
                ? new Change.Put<>(
                    StoredKinds.BACKUPS,
                    new BackupObject(
                        Meta.NONE,
                        BackupData.newBuilder()
                            .setOperation(BackupOperation.newBuilder().setId(id))
                            .build()))
                : new Change.Remove(StoredKinds.BACKUPS, BackupObject.operationId(id)),
            put
                ? new Change.Put<>(
                    StoredKinds.DECLARATIONS,
                    new ServiceDeclaration(
                        id,
                        Meta.NONE,
                        Declaration.newBuilder().setVersion(dice.nextInt(9)).build()))
                : new Change.Remove(StoredKinds.DECLARATIONS, id),
            put
                ? new Change.Put<>(StoredKinds.KEPT_VOLUMES, keptVolumes(id, dice))
                : new Change.Remove(StoredKinds.KEPT_VOLUMES, id),
            put
                ? new Change.Put<>(
                    StoredKinds.EVENTS,
                    new StoredEvent(Meta.NONE, HistoryEvent.newBuilder().setId(id).build()))
                : new Change.Remove(StoredKinds.EVENTS, id),
            put
                ? new Change.Put<>(
                    StoredKinds.UNMARKED_VOLUMES,
                    new UnmarkedVolumes(new NodeId(id), Meta.NONE, List.of("v" + dice.nextInt(9))))
                : new Change.Remove(StoredKinds.UNMARKED_VOLUMES, id),
            put
                ? new Change.Put<>(StoredKinds.CLUSTER_VOLUMES, clusterVolume(id, dice))
                : new Change.Remove(StoredKinds.CLUSTER_VOLUMES, id),
            put
                ? new Change.Put<>(
                    StoredKinds.PROJECTS,
                    new Project(Meta.NONE, ProjectState.newBuilder().setStack(id).build()))
                : new Change.Remove(StoredKinds.PROJECTS, id),
            put
                ? new Change.Put<>(
                    StoredKinds.DECLARED_SERVICES,
                    new DeclaredService(Meta.NONE, DeclarationSet.newBuilder().setName(id).build()))
                : new Change.Remove(StoredKinds.DECLARED_SERVICES, id),
            put
                ? new Change.Put<>(
                    StoredKinds.PROXY,
                    new ProxyObject(
                        Meta.NONE,
                        ProxyData.newBuilder()
                            .setDomain(DomainRecord.newBuilder().setName(id))
                            .build()))
                : new Change.Remove(StoredKinds.PROXY, id),
            put
                ? new Change.Put<>(
                    StoredKinds.HOST_PATHS,
                    new HostPath(
                        Meta.NONE,
                        HostPathState.newBuilder()
                            .setStack(id)
                            .setPath("/srv")
                            .putContents(id, HostPathContent.PATH_DATA)
                            .build()))
                : new Change.Remove(StoredKinds.HOST_PATHS, HostPath.idOf(id, "/srv")),
            dice.nextBoolean()
                ? new Change.Put<>(
                    StoredKinds.PATH_HOMES,
                    new PathHome(
                        Meta.NONE,
                        PathHomeState.newBuilder()
                            .setService(id)
                            .setNodeId(id)
                            .addLocalPaths("/srv")
                            .build()))
                : new Change.Remove(StoredKinds.PATH_HOMES, id),
            new Change.SetDataVersion(
                dice.nextBoolean() ? DataKind.DATA_KIND_SECRET : DataKind.DATA_KIND_CONFIG,
                id,
                DataVersion.newBuilder()
                    .setNumber(1 + dice.nextInt(3))
                    .setSuperseded(dice.nextBoolean())
                    .build()));
    return changes.get(dice.nextInt(changes.size()));
  }

  private static KeptVolumes keptVolumes(String service, Random dice) {
    KeptVolumeSet.Builder state =
        KeptVolumeSet.newBuilder().setServiceId(service).setReplica(1).addFormer("b".repeat(64));
    state
        .addVolumesBuilder()
        .setName("a".repeat(64))
        .setTarget("/data")
        .setTaskId("writer")
        .setDeclared(dice.nextBoolean());
    return new KeptVolumes(Meta.NONE, state.build());
  }

  private static ClusterVolume clusterVolume(String name, Random dice) {
    ClusterVolumeState.Builder state = ClusterVolumeState.newBuilder().setId("id-" + name);
    state.getSpecBuilder().getAnnotationsBuilder().setName(name);
    state
        .addAttachmentsBuilder()
        .setNodeId("n1")
        .setDriverNodeId("i-1")
        .setPhaseValue(dice.nextInt(3));
    state.addUsesBuilder().setTaskId("t1").setNodeId("n1").setGranted(dice.nextBoolean());
    return new ClusterVolume(Meta.NONE, state.build());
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
        Optional.of(Instant.ofEpochMilli(1 + dice.nextInt(1000)))
            .filter(time -> dice.nextBoolean()),
        dice.nextInt(5),
        dice.nextInt(5),
        NodeSpec.newBuilder()
            .setDesiredRole(dice.nextBoolean() ? NodeRole.MANAGER : NodeRole.WORKER)
            .build());
  }

  private static User user(String id, Random dice) {
    var spec =
        UserSpec.newBuilder().setName(id).setRoleValue(1 + dice.nextInt(3)).addStacks("shop-*");
    return new User(
        Meta.NONE,
        spec.build(),
        Instant.ofEpochMilli(1 + dice.nextInt(1000)),
        "digest",
        "request",
        Optional.of(new User.Renewal(Instant.ofEpochMilli(1), "previous", Instant.ofEpochMilli(2)))
            .filter(renewal -> spec.getRoleValue() > 1));
  }

  private static UserAccess userAccess(Random dice) {
    var spec = UserAccessSpec.newBuilder().setEnabled(dice.nextBoolean()).setPort(2376);
    return new UserAccess(
        Meta.NONE,
        spec.build(),
        ByteString.copyFromUtf8("certificate"),
        ByteString.copyFromUtf8("key"));
  }

  private static PushedImage pushedImage(String id, Random dice) {
    return new PushedImage(
        "shop",
        id,
        Meta.NONE,
        ImageContent.newBuilder()
            .addLayers(ImageBlob.newBuilder().setSize(dice.nextInt(9)))
            .build(),
        dice.nextBoolean(),
        dice.nextInt(2));
  }
}
