package dev.swarm.cli.client.command.stack;

import static dev.swarm.cli.client.command.stack.StackRequests.ifFound;
import static dev.swarm.cli.client.command.stack.StackRequests.orRejected;
import static dev.swarm.cli.client.command.stack.StackRequests.unchecked;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.framework.DaemonPoller;
import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.client.command.framework.ObjectNameCache;
import dev.swarm.cli.client.command.service.ApiObjectIdResolver;
import dev.swarm.cli.client.command.service.ServiceProgressReader;
import dev.swarm.cli.connection.Json;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.json.NetworkJsonMappings;
import dev.swarm.cli.json.NodeJsonMappings;
import dev.swarm.cli.json.RevisionJsonMappings;
import dev.swarm.cli.json.ServiceJsonMappings;
import dev.swarm.core.model.Node;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.ServiceId;
import dev.swarm.core.model.wire.FromWire;
import dev.swarm.core.operation.deploy.StackCluster;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.host.registry.Credentials;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.DataKind;
import dev.swarm.v1.FinishRevisionRequest;
import dev.swarm.v1.RecordRevisionRequest;
import dev.swarm.v1.RecordRevisionResponse;
import dev.swarm.v1.RevisionSummary;
import dev.swarm.v1.RollBackStackResponse;
import dev.swarm.v1.ServiceProgress;
import dev.swarm.v1.ServiceProgressRequest;
import docker.swarmkit.v1.Endpoint;
import docker.swarmkit.v1.NetworkSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Applies a deploy's steps with one request each, for Docker Engine managers and for stacks above
 * the size limit.
 */
public class RemoteStackCluster implements StackCluster {
  final CommandContext context;
  final StackRequests requests;
  private final StackResourceFetcher fetcher;
  private final ObjectNameCache names;
  private final DaemonPoller poller;
  private final ServiceProgressReader progress;
  private final Set<String> warned;

  /** The IDs of the networks that have been created or looked up, by name. */
  final Map<String, String> networkIds = new HashMap<>();

  /**
   * Creates a cluster that prints its warnings.
   *
   * @param warned the warnings that have been printed
   */
  RemoteStackCluster(CommandContext context, String stack, Set<String> warned) {
    this.context = context;
    this.requests = new StackRequests(context, stack);
    this.fetcher = new StackResourceFetcher(context, new StackNamespace(stack));
    this.names = new ObjectNameCache(context, true);
    this.poller = new DaemonPoller(context, "services");
    this.progress = new ServiceProgressReader(context, poller);
    this.warned = warned;
  }

  public static RemoteStackCluster of(CommandContext context, String stack) {
    return new RemoteStackCluster(context, stack, new HashSet<>());
  }

  @Override
  public int featureLevel() {
    return unchecked(context::featureLevel);
  }

  @Override
  public List<Node> nodes() {
    JsonNode all = unchecked(() -> context.api().get(RequestTarget.of("nodes")));
    return NodeJsonMappings.NODE.readResponses(docker.swarmkit.v1.Node.class, all).stream()
        .map(node -> FromWire.node(node, Instant.EPOCH))
        .toList();
  }

  @Override
  public List<Service> services() {
    return unchecked(() -> fetcher.all("services"))
        .valueStream()
        .map(RemoteStackCluster::service)
        .sorted(Comparator.comparing(Service::name))
        .toList();
  }

  private static Service service(JsonNode json) {
    return FromWire.service(
        ServiceJsonMappings.SERVICE.readResponse(docker.swarmkit.v1.Service.class, json));
  }

  @Override
  public Optional<Service> service(String name) {
    ObjectNode filters = Json.object();
    CommandContext.filter(filters, "name", name);
    return unchecked(() -> context.api().get(fetcher.target("services", filters)))
        .valueStream()
        .map(RemoteStackCluster::service)
        .filter(service -> service.name().equals(name))
        .findAny();
  }

  @Override
  public Optional<NetworkSpec> network(String name) {
    for (JsonNode network : unchecked(() -> fetcher.all("networks"))) {
      if (StackRmCommand.name(network).equals(name)) {
        networkIds.put(name, Named.of(network).id());
        return Optional.of(NetworkJsonMappings.CREATE.readResponse(NetworkSpec.class, network));
      }
    }
    return Optional.empty();
  }

  @Override
  public Optional<String> networkId(String reference) {
    ApiObjectIdResolver ids = new ApiObjectIdResolver(context.api());
    return Optional.ofNullable(
        networkIds.computeIfAbsent(
            reference, _ -> unchecked(() -> ifFound(() -> ids.networkId(reference))).orElse(null)));
  }

  @Override
  public String networkName(String reference) {
    return names.network(reference);
  }

  @Override
  public Optional<String> dataId(DataKind kind, String name) {
    ApiObjectIdResolver ids = new ApiObjectIdResolver(context.api());
    return Optional.ofNullable(
        unchecked(() ->
                kind == DataKind.DATA_KIND_SECRET
                    ? ids.secretIds(List.of(name))
                    : ids.configIds(List.of(name)))
            .get(name));
  }

  @Override
  public List<RevisionSummary> history() {
    return RevisionJsonMappings.SUMMARY.readResponses(
        RevisionSummary.class,
        unchecked(() -> ifFound(() -> poller.get(requests.revisions()))).orElseGet(Json::array));
  }

  @Override
  public Optional<ServiceProgress> progress(ServiceProgressRequest request) {
    return unchecked(() -> progress.read(request));
  }

  @Override
  public void createNetwork(NetworkSpec spec) throws RejectedException {
    JsonNode created =
        post(
            RequestTarget.of("networks", "create"),
            NetworkJsonMappings.CREATE.write(spec).put("CheckDuplicate", true),
            Map.of());
    networkIds.put(spec.getAnnotations().getName(), Named.of(created).id());
  }

  @Override
  public ApplyDataResponse applyData(ApplyDataRequest request) throws RejectedException {
    return orRejected(() -> new SecretOrConfigApplier(context, request).apply());
  }

  @Override
  public Service create(ServiceSpec spec) throws RejectedException {
    JsonNode created =
        post(
            RequestTarget.of("services", "create"),
            ServiceJsonMappings.SERVICE_SPEC.write(spec),
            credentials(spec));
    return Service.create(
        new ServiceId(Named.of(created).id()), spec, Endpoint.getDefaultInstance(), 0);
  }

  @Override
  public Service update(Service old, ServiceSpec spec) throws RejectedException {
    try {
      return send(old, spec);
    } catch (RejectedException e) {
      // The version also changes when an earlier update ends, which leaves the spec valid.
      return send(
          service(old.name())
              .filter(now ->
                  e.rejection().kind() == Rejection.Kind.STALE && now.spec().equals(old.spec()))
              .orElseThrow(() -> e),
          spec);
    }
  }

  private Service send(Service old, ServiceSpec spec) throws RejectedException {
    RequestTarget target =
        RequestTarget.of("services", old.id().value(), "update")
            .with("version", Long.toString(old.meta().version()));
    JsonNode body = ServiceJsonMappings.SERVICE_SPEC.write(spec);
    context.warn(
        orRejected(
            () -> sendUpdate(target, next -> context.api().post(next, body, credentials(spec)))));
    return old;
  }

  JsonNode sendUpdate(RequestTarget target, DataPrompt.Sender<JsonNode> sender) throws IOException {
    return sender.send(target);
  }

  private static Map<String, String> credentials(ServiceSpec spec) {
    String auth = spec.getTask().getContainer().getPullOptions().getRegistryAuth();
    return auth.isEmpty() ? Map.of() : Map.of(Credentials.HEADER, auth);
  }

  private JsonNode post(RequestTarget target, JsonNode body, Map<String, String> headers)
      throws RejectedException {
    JsonNode reply = orRejected(() -> context.api().post(target, body, headers));
    context.warn(reply);
    return reply;
  }

  @Override
  public void remove(Service service) throws RejectedException {
    var _ =
        orRejected(() -> {
          context.api().delete(RequestTarget.of("services", service.id().value()));
          return service;
        });
  }

  @Override
  public RecordRevisionResponse record(RecordRevisionRequest request) throws RejectedException {
    JsonNode body = RevisionJsonMappings.RECORD.write(request);
    return RevisionJsonMappings.RECORDED.readResponse(
        RecordRevisionResponse.class, post(requests.revisions(), body, Map.of()));
  }

  @Override
  public RecordRevisionResponse finish(FinishRevisionRequest request) throws RejectedException {
    JsonNode body = RevisionJsonMappings.FINISH.write(request);
    JsonNode reply =
        post(RequestTarget.of("stacks", requests.stack(), "revisions", "finish"), body, Map.of());
    return RevisionJsonMappings.RECORDED.readResponse(RecordRevisionResponse.class, reply);
  }

  @Override
  public RollBackStackResponse rollBack(long revision) throws RejectedException {
    return orRejected(
        () -> requests.rollBack(revision, false, Duration.ZERO, requests.target("rollback")));
  }

  @Override
  public void warn(String warning) {
    if (warned.add(warning)) {
      context.warn(warning);
    }
  }

  @Override
  public boolean isFull() {
    return false;
  }
}
