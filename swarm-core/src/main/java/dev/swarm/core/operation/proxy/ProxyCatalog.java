package dev.swarm.core.operation.proxy;

import com.google.protobuf.ByteString;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.ProxyObject;
import dev.swarm.core.model.Secret;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.Task;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.v1.DomainRecord;
import dev.swarm.v1.ProxyData;
import dev.swarm.v1.ProxyPlan;
import docker.swarmkit.v1.Annotations;
import docker.swarmkit.v1.SecretSpec;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads and writes the proxy's stored state. */
public final class ProxyCatalog {
  /** Marks the service, secrets and configs that the leader manages. */
  static final String LABEL = "dev.swarm.proxy";

  static final String SERVICE = ProxyObject.SERVICE;

  private ProxyCatalog() {}

  public static ProxyPlan plan(Snapshot state) {
    ProxyPlan stored = data(state, ProxyObject.PLAN_ID).getPlan();
    if (!stored.hasSettings() || stored.getImageChosen()) {
      return stored;
    }
    String image = DefaultImage.CADDY.settingFor(stored.getSettings().getImage());
    return stored.toBuilder().setSettings(stored.getSettings().toBuilder().setImage(image)).build();
  }

  private static ProxyData data(Snapshot state, String id) {
    return state
        .table(StoredKinds.PROXY)
        .find(id)
        .map(ProxyObject::data)
        .orElse(ProxyData.getDefaultInstance());
  }

  static DomainRecord domain(Snapshot state, String name) {
    return data(state, name).getDomain().toBuilder().setName(name).build();
  }

  static Stream<DomainRecord> domains(Snapshot state) {
    return state.table(StoredKinds.PROXY).stream()
        .map(ProxyObject::data)
        .filter(ProxyData::hasDomain)
        .map(ProxyData::getDomain)
        .sorted(Comparator.comparing(DomainRecord::getName));
  }

  static Optional<Secret> certificate(Snapshot state, DomainRecord domain) {
    return state.secrets().find(domain.getSecretId());
  }

  static boolean hasCertificate(Snapshot state, String domain) {
    return certificate(state, domain(state, domain)).isPresent();
  }

  static boolean isSupplied(DomainRecord domain) {
    return !domain.getCertificateSecret().isEmpty();
  }

  public static Optional<Service> service(Snapshot state) {
    return state
        .serviceNamed(SERVICE)
        .filter(service -> isManaged(service.spec().getAnnotations()));
  }

  static Stream<Task> tasks(Snapshot state) {
    return service(state).stream().flatMap(service -> tasks(state, service));
  }

  static Stream<Task> tasks(Snapshot state, Service service) {
    return state.tasksOf(service.id()).slots().keys().stream()
        .sorted()
        .flatMap(slot -> state.tasksIn(service.id(), slot).stream());
  }

  static boolean isManaged(Annotations object) {
    return object.containsLabels(LABEL) && object.getName().startsWith(SERVICE);
  }

  static Annotations annotations(String name, String label) {
    return Annotations.newBuilder().setName(name).putLabels(LABEL, label).build();
  }

  static Change put(ProxyPlan.Builder plan) {
    return put(ProxyData.newBuilder().setPlan(plan));
  }

  static Change put(DomainRecord.Builder domain) {
    return put(ProxyData.newBuilder().setDomain(domain));
  }

  private static Change put(ProxyData.Builder data) {
    return new Change.Put<>(StoredKinds.PROXY, new ProxyObject(Meta.NONE, data.build()));
  }

  static Snapshot after(Snapshot state, List<Change> changes) {
    return state.apply(state.index() + 1, state.at(), changes).snapshot();
  }

  /** Creates a secret of the proxy. {@code domain} is empty unless it has a certificate. */
  static Secret newSecret(String id, String domain, ByteString data) {
    SecretSpec spec =
        SecretSpec.newBuilder()
            .setAnnotations(annotations(SERVICE + "-" + id, domain))
            .setData(data)
            .build();
    return Secret.of(spec).withId(id);
  }
}
