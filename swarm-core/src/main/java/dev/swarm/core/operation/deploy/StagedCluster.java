package dev.swarm.core.operation.deploy;

import com.google.protobuf.Message;
import dev.swarm.core.auth.Role;
import dev.swarm.core.auth.permission.Permissions;
import dev.swarm.core.base.io.ReplicatedLog;
import dev.swarm.core.control.Networks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.control.csi.ClusterVolumeControl;
import dev.swarm.core.control.network.NetworkControl;
import dev.swarm.core.control.network.NetworkWarnings;
import dev.swarm.core.control.revision.DataVersionControl;
import dev.swarm.core.control.revision.StackMembers;
import dev.swarm.core.control.revision.StackRevisionControl;
import dev.swarm.core.control.revision.StagedChanges;
import dev.swarm.core.control.service.PushedImageResolver;
import dev.swarm.core.control.service.ServiceControl;
import dev.swarm.core.control.service.ServiceWarnings;
import dev.swarm.core.control.service.SpecChange;
import dev.swarm.core.data.csi.ClusterVolumes;
import dev.swarm.core.model.ClusterVolume;
import dev.swarm.core.model.Network;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Payload;
import dev.swarm.core.model.PushedImage;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.spec.FixedAddress;
import dev.swarm.core.model.wire.ToWire;
import dev.swarm.core.progress.ServiceConvergence;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Lookups;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.codec.EntryCodec;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.DeployStep;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.ListRevisionsRequest;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RecordRevisionResponse;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.RollBackStackRequest;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.RollbackAccess;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import dev.swarm.v1.StackService;
import dev.swarm.v1.StackSpec;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.CreateNetworkRequest;
import docker.swarmkit.v1.CreateServiceRequest;
import docker.swarmkit.v1.CreateVolumeRequest;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.RemoveServiceRequest;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateServiceRequest;
import docker.swarmkit.v1.VolumeSpec;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Applies a deploy's steps to a private copy of the leader's state, with the usual requests. */
final class StagedCluster implements StackCluster {
  /**
   * The size of the changes from which {@link #isFull} is true. It leaves room in the Raft entry
   * for one more step of the largest size, and for the deploy's own record.
   */
  private static final int BATCH_BYTES = 256 << 10;

  /**
   * The size limit of a rollback's changes. A rollback is one step, and shares its Raft entry with
   * a revision and the deploy's record.
   */
  private static final int ROLLBACK_BYTES = ReplicatedLog.ENTRY_BYTES_MAX / 8 * 5;

  private final String stack;
  private final StagedChanges staged;
  private final Permissions caller;
  private final Set<String> warnings = new LinkedHashSet<>();
  private @Nullable List<RevisionSummary> history;
  private int reservations;
  private int measured;
  private int bytes;

  StagedCluster(String stack, Snapshot snapshot, Decision.Context context, Permissions caller) {
    this.stack = stack;
    this.caller = caller;
    this.staged = new StagedChanges(snapshot, context);
  }

  Snapshot snapshot() {
    return staged.snapshot();
  }

  <R> R submit(Decision<R> step) throws RejectedException {
    return staged.submit(caller.guard(step));
  }

  <Q extends Message> Q admit(Q request) throws RejectedException {
    return caller.admit(Role.DEPLOYER, request, snapshot());
  }

  /**
   * Reserves the fixed addresses of the request's services, so that an earlier step cannot allocate
   * one of them dynamically. Once the deploy is stored, its stored objects reserve them.
   *
   * <p>Call this before any other change. The reservations are left out of {@link #changes}.
   */
  void reserveAddresses(DeployRequest request) {
    for (StackService service : request.getSpec().getServicesList()) {
      if (FixedAddress.isUsedBy(service.getSpec().getTask())) {
        String key = StackParts.key(DeployStep.Kind.SERVICE, StackParts.name(service));
        StackSpec part = StackSpec.newBuilder().addServices(service).build();
        staged.add(StoredDeploys.putPart(stack, request.getId(), key, part));
      }
    }
    reservations = staged.changes().size();
  }

  List<Change> changes() {
    return staged.changes().subList(reservations, staged.changes().size());
  }

  List<String> warnings() {
    return List.copyOf(warnings);
  }

  @Override
  public int featureLevel() {
    return snapshot().featureLevel();
  }

  @Override
  public List<Node> nodes() {
    return snapshot().nodes().stream().toList();
  }

  @Override
  public List<Service> services() {
    return StackMembers.services(snapshot(), stack);
  }

  @Override
  public Optional<Service> service(String name) {
    return snapshot()
        .serviceNamed(name)
        .filter(service -> isMember(service.spec().getAnnotations()));
  }

  @Override
  public Optional<PushedImage> pushedImage(String image) {
    return PushedImageResolver.find(snapshot(), stack, image);
  }

  @Override
  public Optional<NetworkSpec> network(String name) {
    return Networks.named(name, snapshot())
        .map(DeclaredNetworks::effectiveSpec)
        .filter(spec -> isMember(spec.getAnnotations()));
  }

  private boolean isMember(Annotations annotations) {
    return StackMembers.stackOf(annotations).equals(stack);
  }

  @Override
  public Optional<String> networkId(String reference) {
    return Networks.find(reference, snapshot()).map(Network::id);
  }

  @Override
  public String networkName(String reference) {
    return Networks.find(reference, snapshot()).map(Network::name).orElse(reference);
  }

  @Override
  public boolean isOverlay(String networkId) {
    return snapshot().networks().find(networkId).filter(Network::spansNodes).isPresent();
  }

  @Override
  public Optional<String> dataId(DataKind kind, String name) {
    return kind == DataKind.DATA_KIND_SECRET
        ? Lookups.named(snapshot().secrets(), name).map(Payload::id)
        : Lookups.named(snapshot().configs(), name).map(Payload::id);
  }

  @Override
  public List<RevisionSummary> history() {
    // Cached, because each service's step may ask. The cache stays valid, because the deploy
    // records its own revision only after the last service.
    if (history == null) {
      history = listRevisions();
    }
    return history;
  }

  private List<RevisionSummary> listRevisions() {
    ListRevisionsRequest request = ListRevisionsRequest.newBuilder().setStack(stack).build();
    try {
      return submit((draft, context) -> StackRevisionControl.list(draft, request))
          .getRevisionsList();
    } catch (RejectedException e) {
      return List.of();
    }
  }

  @Override
  public Optional<ServiceProgress> progress(ServiceProgressRequest request) {
    return ServiceConvergence.of(snapshot(), request, staged.now());
  }

  @Override
  public void createNetwork(NetworkSpec spec) throws RejectedException {
    String driver = spec.getDriverConfig().getName();
    if (!driver.isEmpty() && !driver.equals(Node.OVERLAY)) {
      throw new RejectedException(
          Refuse.invalid(
              ("driver %s makes a network that is local to one node: use the overlay driver, or"
                      + " create the network with --scope swarm and declare it as external")
                  .formatted(driver)));
    }
    var _ = submit(NetworkControl.create(CreateNetworkRequest.newBuilder().setSpec(spec).build()));
    warnings.addAll(NetworkWarnings.of(spec));
  }

  @Override
  public boolean ensureVolume(VolumeSpec spec) throws RejectedException {
    CreateVolumeRequest request = admit(CreateVolumeRequest.newBuilder().setSpec(spec).build());
    Optional<ClusterVolume> existing =
        ClusterVolumes.named(snapshot(), spec.getAnnotations().getName());
    if (existing.isPresent()) {
      Refuse.ifPresent(DeclaredVolumes.conflict(existing.get(), spec));
    } else {
      createVolume(request);
    }
    return existing.isEmpty();
  }

  private void createVolume(CreateVolumeRequest request) throws RejectedException {
    VolumeSpec declared = request.getSpec();
    VolumeSpec spec = DeclaredVolumes.withDisk(snapshot(), declared);
    var _ = submit(ClusterVolumeControl.create(request.toBuilder().setSpec(spec).build()));
    if (!spec.equals(declared)) {
      warnings.add(DeclaredVolumes.newDiskWarning(spec));
    }
  }

  @Override
  public ApplyDataResponse applyData(ApplyDataRequest request) throws RejectedException {
    return submit(DataVersionControl.apply(admit(request)));
  }

  @Override
  public Service create(ServiceSpec spec) throws RejectedException {
    var created =
        submit(ServiceControl.create(CreateServiceRequest.newBuilder().setSpec(spec).build()));
    return stored(created.getService(), created.getWarningsList());
  }

  @Override
  public Service update(Service old, ServiceSpec spec) throws RejectedException {
    UpdateServiceRequest request =
        UpdateServiceRequest.newBuilder()
            .setServiceId(old.id().value())
            .setServiceVersion(ToWire.version(old.meta().version()))
            .setSpec(spec)
            .build();
    var updated = submit(ServiceControl.update(admit(request), SpecChange.Origin.DEPLOY));
    return stored(updated.getService(), updated.getWarningsList());
  }

  private Service stored(docker.swarmkit.v1.Service service, List<String> newWarnings) {
    warnings.addAll(newWarnings);
    return snapshot().services().find(new ServiceId(service.getId())).orElseThrow();
  }

  @Override
  public void remove(Service service) throws RejectedException {
    var request = RemoveServiceRequest.newBuilder().setServiceId(service.id().value()).build();
    List<String> ofPruning = ServiceWarnings.ofPruning(snapshot(), service);
    var _ = submit(ServiceControl.remove(request));
    warnings.addAll(ofPruning);
  }

  @Override
  public RecordRevisionResponse record(RecordRevisionRequest request) throws RejectedException {
    return submit(StackRevisionControl.record(request));
  }

  @Override
  public RecordRevisionResponse finish(FinishRevisionRequest request) throws RejectedException {
    return submit(StackRevisionControl.finish(request));
  }

  @Override
  public RollBackStackResponse rollBack(long revision) throws RejectedException {
    Decision<RollBackStackResponse> rollback =
        StackRevisionControl.rollBack(
            RollBackStackRequest.newBuilder()
                .setStack(stack)
                .setNumber(revision)
                .setAccess(RollbackAccess.ROLLBACK_ACCESS_KEEP)
                .build());
    return submit((draft, context) -> {
      Verdict<RollBackStackResponse> verdict = rollback.decide(draft, context);
      return verdict instanceof Verdict.Accepted<?> accepted
              && bytesOf(accepted.changes()) > ROLLBACK_BYTES
          ? Verdict.reject(
              Refuse.precondition(
                  "its service specs are too large to restore together: deploy the previous"
                      + " file instead"))
          : verdict;
    });
  }

  @Override
  public void warn(String warning) {
    warnings.add(warning);
  }

  @Override
  public boolean isFull() {
    bytes += bytesOf(changes().subList(measured, changes().size()));
    measured = changes().size();
    return bytes > BATCH_BYTES;
  }

  private int bytesOf(List<Change> changes) {
    return EntryCodec.encode(featureLevel(), changes).bytes();
  }
}
