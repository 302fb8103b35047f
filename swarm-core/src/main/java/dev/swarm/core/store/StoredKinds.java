package dev.swarm.core.store;

import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.base.level.FeatureLevel;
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
import dev.swarm.core.model.Network;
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
import dev.swarm.core.model.VolumeWriter;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.store.KindCodec.Field;
import dev.swarm.log.v1.AlertReceiverRecord;
import dev.swarm.log.v1.BackupRecord;
import dev.swarm.log.v1.Change;
import dev.swarm.log.v1.Change.KindCase;
import dev.swarm.log.v1.ClusterVolumeRecord;
import dev.swarm.log.v1.DeclarationRecord;
import dev.swarm.log.v1.DeclaredServiceRecord;
import dev.swarm.log.v1.DeployPartRecord;
import dev.swarm.log.v1.DeployRecord;
import dev.swarm.log.v1.EventRecord;
import dev.swarm.log.v1.HostPathRecord;
import dev.swarm.log.v1.ImageHeader;
import dev.swarm.log.v1.InvitationRecord;
import dev.swarm.log.v1.KeptVolumesRecord;
import dev.swarm.log.v1.PathHomeRecord;
import dev.swarm.log.v1.ProjectRecord;
import dev.swarm.log.v1.ProxyRecord;
import dev.swarm.log.v1.PushedImageRecord;
import dev.swarm.log.v1.RequestReceiptRecord;
import dev.swarm.log.v1.RolloutHistoryRecord;
import dev.swarm.log.v1.TaskInstanceRecord;
import dev.swarm.log.v1.UnmarkedVolumesRecord;
import dev.swarm.log.v1.UserAccessRecord;
import dev.swarm.log.v1.UserRecord;
import dev.swarm.log.v1.VolumeOperationRecord;
import dev.swarm.log.v1.VolumeRecord;
import dev.swarm.log.v1.VolumeWriterRecord;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Defines the kinds of object that are stored whole, by ID. A definition is all that the store
 * needs to apply a kind's changes, report them in a {@link Delta}, check their feature level, and
 * write the objects to Raft entries, Raft snapshots and backups.
 *
 * <p>The cluster, nodes, services, tasks and stack revisions have their own code, because applying
 * a change to them does more than replace one object under a string ID.
 */
public final class StoredKinds {
  private static final SortedMap<Integer, StoredKind<?>> BY_PUT_FIELD = new TreeMap<>();

  public static final StoredKind<Network> NETWORKS =
      define(
          Network.class,
          FeatureLevel.MINIMUM,
          Network::id,
          Network::meta,
          Network::withMeta,
          new KindCodec<>(
              docker.swarmkit.v1.Network.parser(),
              ToWire::network,
              FromWire::network,
              new Field<>(
                  KindCase.PUT_NETWORK, Change::getPutNetwork, Change.Builder::setPutNetwork),
              new Field<>(
                  KindCase.REMOVE_NETWORK,
                  Change::getRemoveNetwork,
                  Change.Builder::setRemoveNetwork),
              ImageHeader::getNetworks,
              ImageHeader.Builder::setNetworks));

  public static final StoredKind<Secret> SECRETS =
      define(
          Secret.class,
          FeatureLevel.MINIMUM,
          Secret::id,
          Secret::meta,
          Secret::withMeta,
          new KindCodec<>(
              docker.swarmkit.v1.Secret.parser(),
              ToWire::storedSecret,
              FromWire::secret,
              new Field<>(KindCase.PUT_SECRET, Change::getPutSecret, Change.Builder::setPutSecret),
              new Field<>(
                  KindCase.REMOVE_SECRET, Change::getRemoveSecret, Change.Builder::setRemoveSecret),
              ImageHeader::getSecrets,
              ImageHeader.Builder::setSecrets));

  public static final StoredKind<Config> CONFIGS =
      define(
          Config.class,
          FeatureLevel.MINIMUM,
          Config::id,
          Config::meta,
          Config::withMeta,
          new KindCodec<>(
              docker.swarmkit.v1.Config.parser(),
              ToWire::config,
              FromWire::config,
              new Field<>(KindCase.PUT_CONFIG, Change::getPutConfig, Change.Builder::setPutConfig),
              new Field<>(
                  KindCase.REMOVE_CONFIG, Change::getRemoveConfig, Change.Builder::setRemoveConfig),
              ImageHeader::getConfigs,
              ImageHeader.Builder::setConfigs));

  public static final StoredKind<Invitation> INVITATIONS =
      define(
          Invitation.class,
          FeatureLevel.MINIMUM,
          Invitation::id,
          Invitation::meta,
          Invitation::withMeta,
          new KindCodec<>(
              InvitationRecord.parser(),
              JoinTokenCodec::encode,
              JoinTokenCodec::decode,
              new Field<>(
                  KindCase.PUT_INVITATION,
                  Change::getPutInvitation,
                  Change.Builder::setPutInvitation),
              new Field<>(
                  KindCase.REMOVE_INVITATION,
                  Change::getRemoveInvitation,
                  Change.Builder::setRemoveInvitation),
              ImageHeader::getInvitations,
              ImageHeader.Builder::setInvitations));

  public static final StoredKind<NodeVolume> VOLUMES =
      define(
          NodeVolume.class,
          FeatureLevel.MINIMUM,
          NodeVolume::id,
          NodeVolume::meta,
          NodeVolume::withMeta,
          new KindCodec<>(
              VolumeRecord.parser(),
              VolumeCodec::encode,
              VolumeCodec::decode,
              new Field<>(KindCase.PUT_VOLUME, Change::getPutVolume, Change.Builder::setPutVolume),
              new Field<>(
                  KindCase.REMOVE_VOLUME, Change::getRemoveVolume, Change.Builder::setRemoveVolume),
              ImageHeader::getVolumes,
              ImageHeader.Builder::setVolumes));

  public static final StoredKind<VolumeWriter> VOLUME_WRITERS =
      define(
          VolumeWriter.class,
          FeatureLevel.MINIMUM,
          VolumeWriter::id,
          VolumeWriter::meta,
          VolumeWriter::withMeta,
          new KindCodec<>(
              VolumeWriterRecord.parser(),
              VolumeCodec::encode,
              VolumeCodec::decode,
              new Field<>(
                  KindCase.PUT_VOLUME_WRITER,
                  Change::getPutVolumeWriter,
                  Change.Builder::setPutVolumeWriter),
              new Field<>(
                  KindCase.REMOVE_VOLUME_WRITER,
                  Change::getRemoveVolumeWriter,
                  Change.Builder::setRemoveVolumeWriter),
              ImageHeader::getVolumeWriters,
              ImageHeader.Builder::setVolumeWriters));

  public static final StoredKind<VolumeOperation> VOLUME_OPERATIONS =
      define(
          VolumeOperation.class,
          FeatureLevel.MINIMUM,
          VolumeOperation::id,
          VolumeOperation::meta,
          VolumeOperation::withMeta,
          new KindCodec<>(
              VolumeOperationRecord.parser(),
              VolumeOperationCodec::encode,
              VolumeOperationCodec::decode,
              new Field<>(
                  KindCase.PUT_VOLUME_OPERATION,
                  Change::getPutVolumeOperation,
                  Change.Builder::setPutVolumeOperation),
              new Field<>(
                  KindCase.REMOVE_VOLUME_OPERATION,
                  Change::getRemoveVolumeOperation,
                  Change.Builder::setRemoveVolumeOperation),
              ImageHeader::getVolumeOperations,
              ImageHeader.Builder::setVolumeOperations));

  public static final StoredKind<Deploy> DEPLOYS =
      define(
          Deploy.class,
          FeatureLevel.MINIMUM,
          Deploy::id,
          Deploy::meta,
          Deploy::withMeta,
          new KindCodec<>(
              DeployRecord.parser(),
              DeployCodec::encode,
              DeployCodec::decode,
              new Field<>(KindCase.PUT_DEPLOY, Change::getPutDeploy, Change.Builder::setPutDeploy),
              new Field<>(
                  KindCase.REMOVE_DEPLOY, Change::getRemoveDeploy, Change.Builder::setRemoveDeploy),
              ImageHeader::getDeploys,
              ImageHeader.Builder::setDeploys));

  public static final StoredKind<DeployPart> DEPLOY_PARTS =
      define(
          DeployPart.class,
          FeatureLevel.MINIMUM,
          DeployPart::id,
          DeployPart::meta,
          DeployPart::withMeta,
          new KindCodec<>(
              DeployPartRecord.parser(),
              DeployCodec::encode,
              DeployCodec::decode,
              new Field<>(
                  KindCase.PUT_DEPLOY_PART,
                  Change::getPutDeployPart,
                  Change.Builder::setPutDeployPart),
              new Field<>(
                  KindCase.REMOVE_DEPLOY_PART,
                  Change::getRemoveDeployPart,
                  Change.Builder::setRemoveDeployPart),
              ImageHeader::getDeployParts,
              ImageHeader.Builder::setDeployParts));

  public static final StoredKind<RolloutHistory> ROLLOUTS =
      define(
          RolloutHistory.class,
          FeatureLevel.MINIMUM,
          RolloutHistory::id,
          RolloutHistory::meta,
          RolloutHistory::withMeta,
          new KindCodec<>(
              RolloutHistoryRecord.parser(),
              DeployCodec::encode,
              DeployCodec::decode,
              new Field<>(
                  KindCase.PUT_ROLLOUT_HISTORY,
                  Change::getPutRolloutHistory,
                  Change.Builder::setPutRolloutHistory),
              new Field<>(
                  KindCase.REMOVE_ROLLOUT_HISTORY,
                  Change::getRemoveRolloutHistory,
                  Change.Builder::setRemoveRolloutHistory),
              ImageHeader::getRolloutHistories,
              ImageHeader.Builder::setRolloutHistories));

  public static final StoredKind<User> USERS =
      define(
          User.class,
          FeatureLevel.MINIMUM,
          User::id,
          User::meta,
          User::withMeta,
          new KindCodec<>(
              UserRecord.parser(),
              UserCodec::encode,
              UserCodec::decode,
              new Field<>(KindCase.PUT_USER, Change::getPutUser, Change.Builder::setPutUser),
              new Field<>(
                  KindCase.REMOVE_USER, Change::getRemoveUser, Change.Builder::setRemoveUser),
              ImageHeader::getUsers,
              ImageHeader.Builder::setUsers));

  public static final StoredKind<UserAccess> USER_ACCESS =
      define(
          UserAccess.class,
          FeatureLevel.MINIMUM,
          UserAccess::id,
          UserAccess::meta,
          UserAccess::withMeta,
          new KindCodec<>(
              UserAccessRecord.parser(),
              UserCodec::encode,
              UserCodec::decode,
              new Field<>(
                  KindCase.PUT_USER_ACCESS,
                  Change::getPutUserAccess,
                  Change.Builder::setPutUserAccess),
              new Field<>(
                  KindCase.REMOVE_USER_ACCESS,
                  Change::getRemoveUserAccess,
                  Change.Builder::setRemoveUserAccess),
              ImageHeader::getUserAccess,
              ImageHeader.Builder::setUserAccess));

  public static final StoredKind<TaskInstance> TASK_INSTANCES =
      define(
          TaskInstance.class,
          FeatureLevel.MINIMUM,
          TaskInstance::id,
          TaskInstance::meta,
          TaskInstance::withMeta,
          new KindCodec<>(
              TaskInstanceRecord.parser(),
              TaskInstanceCodec::encode,
              TaskInstanceCodec::decode,
              new Field<>(
                  KindCase.PUT_TASK_INSTANCE,
                  Change::getPutTaskInstance,
                  Change.Builder::setPutTaskInstance),
              new Field<>(
                  KindCase.REMOVE_TASK_INSTANCE,
                  Change::getRemoveTaskInstance,
                  Change.Builder::setRemoveTaskInstance),
              ImageHeader::getTaskInstances,
              ImageHeader.Builder::setTaskInstances));

  public static final StoredKind<PushedImage> PUSHED_IMAGES =
      define(
          PushedImage.class,
          FeatureLevel.MINIMUM,
          PushedImage::id,
          PushedImage::meta,
          PushedImage::withMeta,
          new KindCodec<>(
              PushedImageRecord.parser(),
              PushedImageCodec::encode,
              PushedImageCodec::decode,
              new Field<>(
                  KindCase.PUT_PUSHED_IMAGE,
                  Change::getPutPushedImage,
                  Change.Builder::setPutPushedImage),
              new Field<>(
                  KindCase.REMOVE_PUSHED_IMAGE,
                  Change::getRemovePushedImage,
                  Change.Builder::setRemovePushedImage),
              ImageHeader::getPushedImages,
              ImageHeader.Builder::setPushedImages));
  public static final StoredKind<RequestReceipt> REQUEST_RECEIPTS =
      define(
          RequestReceipt.class,
          FeatureLevel.MINIMUM,
          RequestReceipt::id,
          RequestReceipt::meta,
          RequestReceipt::withMeta,
          new KindCodec<>(
              RequestReceiptRecord.parser(),
              RequestReceiptCodec::encode,
              RequestReceiptCodec::decode,
              new Field<>(
                  KindCase.PUT_REQUEST_RECEIPT,
                  Change::getPutRequestReceipt,
                  Change.Builder::setPutRequestReceipt),
              new Field<>(
                  KindCase.REMOVE_REQUEST_RECEIPT,
                  Change::getRemoveRequestReceipt,
                  Change.Builder::setRemoveRequestReceipt),
              ImageHeader::getRequestReceipts,
              ImageHeader.Builder::setRequestReceipts));

  public static final StoredKind<AlertReceiver> ALERT_RECEIVERS =
      define(
          AlertReceiver.class,
          FeatureLevel.MINIMUM,
          AlertReceiver::id,
          AlertReceiver::meta,
          AlertReceiver::withMeta,
          new KindCodec<>(
              AlertReceiverRecord.parser(),
              AlertReceiverCodec::encode,
              AlertReceiverCodec::decode,
              new Field<>(
                  KindCase.PUT_ALERT_RECEIVER,
                  Change::getPutAlertReceiver,
                  Change.Builder::setPutAlertReceiver),
              new Field<>(
                  KindCase.REMOVE_ALERT_RECEIVER,
                  Change::getRemoveAlertReceiver,
                  Change.Builder::setRemoveAlertReceiver),
              ImageHeader::getAlertReceivers,
              ImageHeader.Builder::setAlertReceivers));

  public static final StoredKind<BackupObject> BACKUPS =
      define(
          BackupObject.class,
          FeatureLevel.MINIMUM,
          BackupObject::id,
          BackupObject::meta,
          BackupObject::withMeta,
          new KindCodec<>(
              BackupRecord.parser(),
              BackupObjectCodec::encode,
              BackupObjectCodec::decode,
              new Field<>(KindCase.PUT_BACKUP, Change::getPutBackup, Change.Builder::setPutBackup),
              new Field<>(
                  KindCase.REMOVE_BACKUP, Change::getRemoveBackup, Change.Builder::setRemoveBackup),
              ImageHeader::getBackups,
              ImageHeader.Builder::setBackups));

  public static final StoredKind<ServiceDeclaration> DECLARATIONS =
      define(
          ServiceDeclaration.class,
          FeatureLevel.MINIMUM,
          ServiceDeclaration::id,
          ServiceDeclaration::meta,
          ServiceDeclaration::withMeta,
          new KindCodec<>(
              DeclarationRecord.parser(),
              ServiceDeclarationCodec::encode,
              ServiceDeclarationCodec::decode,
              new Field<>(
                  KindCase.PUT_DECLARATION,
                  Change::getPutDeclaration,
                  Change.Builder::setPutDeclaration),
              new Field<>(
                  KindCase.REMOVE_DECLARATION,
                  Change::getRemoveDeclaration,
                  Change.Builder::setRemoveDeclaration),
              ImageHeader::getDeclarations,
              ImageHeader.Builder::setDeclarations));

  public static final StoredKind<Project> PROJECTS =
      define(
          Project.class,
          FeatureLevel.MINIMUM,
          Project::id,
          Project::meta,
          Project::withMeta,
          new KindCodec<>(
              ProjectRecord.parser(),
              DeployCodec::encode,
              DeployCodec::decode,
              new Field<>(
                  KindCase.PUT_PROJECT, Change::getPutProject, Change.Builder::setPutProject),
              new Field<>(
                  KindCase.REMOVE_PROJECT,
                  Change::getRemoveProject,
                  Change.Builder::setRemoveProject),
              ImageHeader::getProjects,
              ImageHeader.Builder::setProjects));

  public static final StoredKind<ProxyObject> PROXY =
      define(
          ProxyObject.class,
          FeatureLevel.MINIMUM,
          ProxyObject::id,
          ProxyObject::meta,
          ProxyObject::withMeta,
          new KindCodec<>(
              ProxyRecord.parser(),
              ProxyObjectCodec::encode,
              ProxyObjectCodec::decode,
              new Field<>(KindCase.PUT_PROXY, Change::getPutProxy, Change.Builder::setPutProxy),
              new Field<>(
                  KindCase.REMOVE_PROXY, Change::getRemoveProxy, Change.Builder::setRemoveProxy),
              ImageHeader::getProxyObjects,
              ImageHeader.Builder::setProxyObjects));

  public static final StoredKind<HostPath> HOST_PATHS =
      define(
          HostPath.class,
          FeatureLevel.MINIMUM,
          HostPath::id,
          HostPath::meta,
          HostPath::withMeta,
          new KindCodec<>(
              HostPathRecord.parser(),
              HostPathCodec::encode,
              HostPathCodec::decode,
              new Field<>(
                  KindCase.PUT_HOST_PATH, Change::getPutHostPath, Change.Builder::setPutHostPath),
              new Field<>(
                  KindCase.REMOVE_HOST_PATH,
                  Change::getRemoveHostPath,
                  Change.Builder::setRemoveHostPath),
              ImageHeader::getHostPaths,
              ImageHeader.Builder::setHostPaths));

  public static final StoredKind<DeclaredService> DECLARED_SERVICES =
      define(
          DeclaredService.class,
          FeatureLevel.MINIMUM,
          DeclaredService::id,
          DeclaredService::meta,
          DeclaredService::withMeta,
          new KindCodec<>(
              DeclaredServiceRecord.parser(),
              ServiceDeclarationCodec::encode,
              ServiceDeclarationCodec::decode,
              new Field<>(
                  KindCase.PUT_DECLARED_SERVICE,
                  Change::getPutDeclaredService,
                  Change.Builder::setPutDeclaredService),
              new Field<>(
                  KindCase.REMOVE_DECLARED_SERVICE,
                  Change::getRemoveDeclaredService,
                  Change.Builder::setRemoveDeclaredService),
              ImageHeader::getDeclaredServices,
              ImageHeader.Builder::setDeclaredServices));

  public static final StoredKind<ClusterVolume> CLUSTER_VOLUMES =
      define(
          ClusterVolume.class,
          FeatureLevel.MINIMUM,
          ClusterVolume::name,
          ClusterVolume::meta,
          ClusterVolume::withMeta,
          new KindCodec<>(
              ClusterVolumeRecord.parser(),
              ClusterVolumeCodec::encode,
              ClusterVolumeCodec::decode,
              new Field<>(
                  KindCase.PUT_CLUSTER_VOLUME,
                  Change::getPutClusterVolume,
                  Change.Builder::setPutClusterVolume),
              new Field<>(
                  KindCase.REMOVE_CLUSTER_VOLUME,
                  Change::getRemoveClusterVolume,
                  Change.Builder::setRemoveClusterVolume),
              ImageHeader::getClusterVolumes,
              ImageHeader.Builder::setClusterVolumes));

  public static final StoredKind<PathHome> PATH_HOMES =
      define(
          PathHome.class,
          ClusterFeature.DATA_SAFETY.level(),
          PathHome::id,
          PathHome::meta,
          PathHome::withMeta,
          new KindCodec<>(
              PathHomeRecord.parser(),
              PathHomeCodec::encode,
              PathHomeCodec::decode,
              new Field<>(
                  KindCase.PUT_PATH_HOME, Change::getPutPathHome, Change.Builder::setPutPathHome),
              new Field<>(
                  KindCase.REMOVE_PATH_HOME,
                  Change::getRemovePathHome,
                  Change.Builder::setRemovePathHome),
              ImageHeader::getPathHomes,
              ImageHeader.Builder::setPathHomes));

  public static final StoredKind<UnmarkedVolumes> UNMARKED_VOLUMES =
      define(
          UnmarkedVolumes.class,
          ClusterFeature.DATA_SAFETY.level(),
          UnmarkedVolumes::id,
          UnmarkedVolumes::meta,
          UnmarkedVolumes::withMeta,
          new KindCodec<>(
              UnmarkedVolumesRecord.parser(),
              UnmarkedVolumesCodec::encode,
              UnmarkedVolumesCodec::decode,
              new Field<>(
                  KindCase.PUT_UNMARKED_VOLUMES,
                  Change::getPutUnmarkedVolumes,
                  Change.Builder::setPutUnmarkedVolumes),
              new Field<>(
                  KindCase.REMOVE_UNMARKED_VOLUMES,
                  Change::getRemoveUnmarkedVolumes,
                  Change.Builder::setRemoveUnmarkedVolumes),
              ImageHeader::getUnmarkedVolumes,
              ImageHeader.Builder::setUnmarkedVolumes));

  public static final StoredKind<KeptVolumes> KEPT_VOLUMES =
      define(
          KeptVolumes.class,
          ClusterFeature.DATA_SAFETY.level(),
          KeptVolumes::id,
          KeptVolumes::meta,
          KeptVolumes::withMeta,
          new KindCodec<>(
              KeptVolumesRecord.parser(),
              KeptVolumesCodec::encode,
              KeptVolumesCodec::decode,
              new Field<>(
                  KindCase.PUT_KEPT_VOLUMES,
                  Change::getPutKeptVolumes,
                  Change.Builder::setPutKeptVolumes),
              new Field<>(
                  KindCase.REMOVE_KEPT_VOLUMES,
                  Change::getRemoveKeptVolumes,
                  Change.Builder::setRemoveKeptVolumes),
              ImageHeader::getKeptVolumes,
              ImageHeader.Builder::setKeptVolumes));

  public static final StoredKind<StoredEvent> EVENTS =
      define(
          StoredEvent.class,
          ClusterFeature.EVENT_HISTORY.level(),
          StoredEvent::id,
          StoredEvent::meta,
          StoredEvent::withMeta,
          new KindCodec<>(
              EventRecord.parser(),
              EventCodec::encode,
              EventCodec::decode,
              new Field<>(KindCase.PUT_EVENT, Change::getPutEvent, Change.Builder::setPutEvent),
              new Field<>(
                  KindCase.REMOVE_EVENT, Change::getRemoveEvent, Change.Builder::setRemoveEvent),
              ImageHeader::getEvents,
              ImageHeader.Builder::setEvents));

  private StoredKinds() {}

  /**
   * Returns the kinds in the order of their field numbers in {@code log.proto}. Raft snapshots
   * depend on this order, so it must not depend on the order of the definitions.
   */
  public static List<StoredKind<?>> all() {
    return List.copyOf(BY_PUT_FIELD.values());
  }

  private static <T> StoredKind<T> define(
      Class<T> type,
      int featureLevel,
      Function<T, String> id,
      Function<T, Meta> meta,
      BiFunction<T, Meta, T> withMeta,
      KindCodec<T, ?> codec) {
    StoredKind<T> kind = new StoredKind<>(type, featureLevel, id, meta, withMeta, codec);
    BY_PUT_FIELD.put(codec.put().name().getNumber(), kind);
    return kind;
  }
}
