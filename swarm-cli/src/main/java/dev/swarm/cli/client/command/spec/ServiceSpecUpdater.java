package dev.swarm.cli.client.command.spec;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.compose.EnvVariableReader;
import dev.swarm.core.docker.ImageReference;
import dev.swarm.core.spec.HostAddresses;
import dev.swarm.core.spec.OnDisconnect;
import dev.swarm.core.text.DurationParser;
import dev.swarm.core.text.NumberParser;
import dev.swarm.core.text.TextSplitter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Applies the flags of {@code service update} to an existing service spec, and preserves all other
 * fields.
 */
public final class ServiceSpecUpdater {
  private final ParsedFlags parsedFlags;
  private final ObjectNode spec;
  private final ObjectNode template;
  private final ObjectIdResolver objectIdResolver;
  private final EnvVariableReader envVariableReader;
  private final ServicePolicyFlagApplier servicePolicyFlagApplier;

  private ServiceSpecUpdater(
      ParsedFlags parsedFlags,
      ObjectNode spec,
      Map<String, String> envVariableReader,
      ObjectIdResolver objectIdResolver) {
    this.parsedFlags = parsedFlags;
    this.spec = spec;
    this.template = JsonFieldEditor.child(spec, "TaskTemplate");
    this.objectIdResolver = objectIdResolver;
    this.envVariableReader = new EnvVariableReader(envVariableReader);
    this.servicePolicyFlagApplier = new ServicePolicyFlagApplier(parsedFlags);
  }

  /**
   * Applies the {@code service update} flags to {@code spec} in place.
   *
   * @param environment the client's environment variables
   * @throws UsageError for flags that do not apply to this service
   */
  public static void apply(
      ParsedFlags parsedFlags,
      ObjectNode spec,
      Map<String, String> environment,
      ObjectIdResolver objectIdResolver)
      throws IOException {
    new ServiceSpecUpdater(parsedFlags, spec, environment, objectIdResolver).apply();
  }

  private void apply() throws IOException {
    JsonNode onDisconnect = spec.path("Labels").path(OnDisconnect.LABEL);
    JsonFieldEditor.editMap(
        spec,
        "Labels",
        parsedFlags.all("label-rm"),
        TextSplitter.map(parsedFlags.values("label-add", FlagValueParsers::label)));
    ServicePolicyFlagApplier.onDisconnect(parsedFlags, spec);
    ServicePolicyFlagApplier.rescheduleAfter(parsedFlags, spec);
    MaintenanceFlags.apply(parsedFlags, spec);
    SchedulingLabelFlags.apply(parsedFlags, spec);
    if (!onDisconnect.equals(spec.path("Labels").path(OnDisconnect.LABEL))) {
      // A task keeps the labels that it was created with, so the change needs new tasks.
      replaceTasks();
    }
    if (ProcessRuntimeFlagValidator.is(template)) {
      ProcessRuntimeFlagValidator.check(parsedFlags);
      process(JsonFieldEditor.child(template, "ProcessSpec"));
    } else {
      container(JsonFieldEditor.child(template, "ContainerSpec"));
    }
    servicePolicyFlagApplier.resources(template);
    genericResources();
    servicePolicyFlagApplier.restartPolicy(template);
    placement();
    networks();
    replicas();
    servicePolicyFlagApplier.updatePolicy(spec, "update", "UpdateConfig");
    servicePolicyFlagApplier.updatePolicy(spec, "rollback", "RollbackConfig");
    endpoint();
    if (!parsedFlags.text("log-driver").isEmpty()) {
      ObjectNode driver =
          template.putObject("LogDriver").put("Name", parsedFlags.text("log-driver"));
      JsonFieldEditor.setMap(driver, "Options", TextSplitter.map(parsedFlags.all("log-opt")));
    }
    if (parsedFlags.on("force")) {
      replaceTasks();
    }
  }

  private void process(ObjectNode process) {
    List<String> command = JsonFieldEditor.strings(process, "Command");
    String program = command.isEmpty() ? "" : command.getFirst();
    List<String> arguments =
        command.size() > 1 ? command.subList(1, command.size()) : List.<String>of();
    if (parsedFlags.hasAny("image", "args")) {
      List<String> edited = new ArrayList<>();
      edited.add(parsedFlags.has("image") ? parsedFlags.text("image") : program);
      edited.addAll(parsedFlags.value("args", TextSplitter::shell).orElse(arguments));
      JsonFieldEditor.setStrings(process, "Command", edited);
    }
    environment(process);
    text(process, "workdir", "Dir");
    text(process, "stop-signal", "StopSignal");
    grace(process);
  }

  private void container(ObjectNode container) throws IOException {
    JsonFieldEditor.editMap(
        container,
        "Labels",
        parsedFlags.all("container-label-rm"),
        TextSplitter.map(parsedFlags.values("container-label-add", FlagValueParsers::label)));
    parsedFlags
        .value("image", ImageReference::normalized)
        .ifPresent(name -> container.put("Image", name));
    parsedFlags
        .value("args", TextSplitter::shell)
        .ifPresent(w -> JsonFieldEditor.setStrings(container, "Args", w));
    parsedFlags
        .value("entrypoint", TextSplitter::shell)
        .ifPresent(w -> JsonFieldEditor.setStrings(container, "Command", w));
    environment(container);
    text(container, "workdir", "Dir");
    text(container, "user", "User");
    text(container, "hostname", "Hostname");
    text(container, "isolation", "Isolation");
    text(container, "stop-signal", "StopSignal");
    flag(container, "init", "Init");
    flag(container, "tty", "TTY");
    flag(container, "read-only", "ReadOnly");
    grace(container);
    parsedFlags
        .value("oom-score-adj", NumberParser::signed)
        .ifPresent(n -> container.put("OomScoreAdj", n));
    mounts(container);
    JsonFieldEditor.editMap(
        container,
        "Sysctls",
        TextSplitter.map(parsedFlags.all("sysctl-rm")).keySet(),
        TextSplitter.map(parsedFlags.all("sysctl-add")));
    ulimits(container);
    lists(container);
    servicePolicyFlagApplier.health(container);
    if (parsedFlags.hasAny("cap-add", "cap-drop")) {
      LinuxCapabilityEditor.edit(
          container, parsedFlags.all("cap-add"), parsedFlags.all("cap-drop"));
    }
    new SecretAndConfigEditor(parsedFlags, container, objectIdResolver).apply();
  }

  private void environment(ObjectNode task) {
    if (!parsedFlags.hasAny("env-add", "env-rm")) {
      return;
    }
    Map<String, String> variables = new LinkedHashMap<>();
    for (String variable : JsonFieldEditor.strings(task, "Env")) {
      variables.put(TextSplitter.pair(variable).key(), variable);
    }
    parsedFlags.all("env-rm").forEach(variables::remove);
    for (String variable : parsedFlags.values("env-add", envVariableReader::complete)) {
      variables.put(TextSplitter.pair(variable).key(), variable);
    }
    JsonFieldEditor.setStrings(task, "Env", List.copyOf(variables.values()));
  }

  private void grace(ObjectNode task) {
    parsedFlags
        .value("stop-grace-period", DurationParser::parseNanos)
        .ifPresent(nanos -> task.put("StopGracePeriod", nanos));
  }

  private void mounts(ObjectNode container) {
    if (!parsedFlags.hasAny("mount-add", "mount-rm")) {
      return;
    }
    Map<String, JsonNode> byTarget = new LinkedHashMap<>();
    for (JsonNode mount : JsonFieldEditor.items(container, "Mounts")) {
      byTarget.put(mount.path("Target").asText(), mount);
    }
    Set<String> added = new HashSet<>();
    for (ObjectNode mount : parsedFlags.values("mount-add", MountParser::parse)) {
      String target = mount.path("Target").asText();
      if (!added.add(target)) {
        throw UsageError.conflict("--mount-add names the target " + target + " twice");
      }
      byTarget.put(target, mount);
    }
    parsedFlags.all("mount-rm").forEach(byTarget::remove);
    List<JsonNode> mounts = new ArrayList<>(byTarget.values());
    mounts.sort(
        Comparator.comparing((JsonNode mount) -> mount.path("Source").asText())
            .thenComparing(mount -> mount.path("Target").asText()));
    JsonFieldEditor.setItems(container, "Mounts", mounts);
  }

  private void ulimits(ObjectNode container) {
    if (!parsedFlags.hasAny("ulimit-add", "ulimit-rm")) {
      return;
    }
    Map<String, JsonNode> byName = new java.util.TreeMap<>();
    JsonFieldEditor.items(container, "Ulimits")
        .forEach(u -> byName.put(u.path("Name").asText(), u));
    TextSplitter.map(parsedFlags.all("ulimit-rm")).keySet().forEach(byName::remove);
    parsedFlags
        .values("ulimit-add", FlagValueParsers::ulimit)
        .forEach(u -> byName.put(u.path("Name").asText(), u));
    JsonFieldEditor.setItems(container, "Ulimits", List.copyOf(byName.values()));
  }

  private void lists(ObjectNode container) {
    edit(container, "Groups", parsedFlags.all("group-add"), "group-add", "group-rm");
    if (parsedFlags.hasAny(
        "dns-add",
        "dns-rm",
        "dns-option-add",
        "dns-option-rm",
        "dns-search-add",
        "dns-search-rm")) {
      ObjectNode dns = JsonFieldEditor.child(container, "DNSConfig");
      edit(
          dns,
          "Nameservers",
          parsedFlags.values("dns-add", FlagValueParsers::ip),
          "dns-add",
          "dns-rm");
      edit(dns, "Options", parsedFlags.all("dns-option-add"), "dns-option-add", "dns-option-rm");
      edit(
          dns,
          "Search",
          parsedFlags.values("dns-search-add", FlagValueParsers::dnsSearch),
          "dns-search-add",
          "dns-search-rm");
    }
    if (parsedFlags.hasAny("host-add", "host-rm")) {
      List<String> hosts =
          ExtraHostsEditor.without(
              JsonFieldEditor.strings(container, "Hosts"), parsedFlags.all("host-rm"));
      hosts.addAll(parsedFlags.values("host-add", FlagValueParsers::extraHost));
      JsonFieldEditor.setStrings(container, "Hosts", hosts.stream().distinct().toList());
    }
  }

  /**
   * Applies a flag pair such as {@code --dns-add} and {@code --dns-rm} to the string list in {@code
   * field}, and sorts it.
   */
  private void edit(ObjectNode node, String field, List<String> added, String add, String remove) {
    if (!parsedFlags.hasAny(add, remove)) {
      return;
    }
    Set<String> all = new java.util.TreeSet<>(JsonFieldEditor.strings(node, field));
    all.addAll(added);
    parsedFlags.all(remove).forEach(all::remove);
    JsonFieldEditor.setStrings(node, field, List.copyOf(all));
  }

  private void genericResources() {
    if (!parsedFlags.hasAny("generic-resource-add", "generic-resource-rm")) {
      return;
    }
    ObjectNode reserved =
        JsonFieldEditor.child(JsonFieldEditor.child(template, "Resources"), "Reservations");
    Map<String, JsonNode> byKind = new LinkedHashMap<>();
    JsonFieldEditor.items(reserved, "GenericResources").forEach(r -> byKind.put(kind(r), r));
    parsedFlags
        .values("generic-resource-add", FlagValueParsers::genericResource)
        .forEach(r -> byKind.put(kind(r), r));
    for (String kind : parsedFlags.all("generic-resource-rm")) {
      if (byKind.remove(kind) == null) {
        throw UsageError.conflict(
            "--generic-resource-rm " + kind + ": the service does not reserve that resource");
      }
    }
    JsonFieldEditor.setItems(reserved, "GenericResources", List.copyOf(byKind.values()));
  }

  private static String kind(JsonNode resource) {
    JsonNode discrete = resource.path("DiscreteResourceSpec").path("Kind");
    return discrete.isTextual()
        ? discrete.textValue()
        : resource.path("NamedResourceSpec").path("Kind").asText();
  }

  private void placement() {
    if (parsedFlags.hasAny("constraint-add", "constraint-rm")) {
      edit(
          JsonFieldEditor.child(template, "Placement"),
          "Constraints",
          parsedFlags.all("constraint-add"),
          "constraint-add",
          "constraint-rm");
    }
    if (parsedFlags.hasAny("placement-pref-add", "placement-pref-rm")) {
      ObjectNode placement = JsonFieldEditor.child(template, "Placement");
      List<JsonNode> preferences = JsonFieldEditor.items(placement, "Preferences");
      preferences.removeAll(
          parsedFlags.values("placement-pref-rm", FlagValueParsers::placementPreference));
      preferences.addAll(
          parsedFlags.values("placement-pref-add", FlagValueParsers::placementPreference));
      JsonFieldEditor.setItems(placement, "Preferences", preferences);
    }
    parsedFlags
        .value("replicas-max-per-node", NumberParser::uint)
        .ifPresent(n -> JsonFieldEditor.child(template, "Placement").put("MaxReplicas", n));
  }

  private void networks() throws IOException {
    if (!parsedFlags.hasAny("network-add", "network-rm")) {
      return;
    }
    Map<String, JsonNode> byTarget = new java.util.TreeMap<>();
    JsonFieldEditor.items(template, "Networks")
        .forEach(n -> byTarget.put(n.path("Target").asText(), n));
    for (String name : parsedFlags.all("network-rm")) {
      byTarget.remove(objectIdResolver.networkId(name));
    }
    for (ObjectNode network : parsedFlags.values("network-add", NetworkAttachmentParser::parse)) {
      String name = network.path("Target").asText();
      String id = objectIdResolver.networkId(name);
      if (byTarget.put(id, network.put("Target", id)) != null) {
        throw UsageError.conflict("service is already attached to network " + name);
      }
    }
    JsonFieldEditor.setItems(template, "Networks", List.copyOf(byTarget.values()));
  }

  private void replicas() {
    ObjectNode mode = JsonFieldEditor.child(spec, "Mode");
    parsedFlags
        .value("replicas", NumberParser::uint)
        .ifPresent(
            replicas -> {
              if (mode.path("Replicated") instanceof ObjectNode replicated) {
                replicated.put("Replicas", replicas);
              } else if (mode.path("ReplicatedJob") instanceof ObjectNode job) {
                job.put("TotalCompletions", replicas);
              } else {
                throw UsageError.conflict(
                    "--replicas cannot be used with global services, which run one task on every"
                        + " node");
              }
            });
    parsedFlags
        .value("max-concurrent", NumberParser::uint)
        .ifPresent(
            concurrent -> {
              if (!(mode.path("ReplicatedJob") instanceof ObjectNode job)) {
                throw UsageError.conflict(ServiceSpecBuilder.JOBS_ONLY);
              }
              job.put("MaxConcurrent", concurrent);
            });
  }

  private void endpoint() {
    if (parsedFlags.has("endpoint-mode")) {
      JsonFieldEditor.child(spec, "EndpointSpec")
          .put("Mode", parsedFlags.text("endpoint-mode").toLowerCase(Locale.ROOT));
    }
    if (parsedFlags.hasAny("publish-add", "publish-rm")) {
      ports(JsonFieldEditor.child(spec, "EndpointSpec"));
    }
  }

  private void ports(ObjectNode endpoint) {
    List<ObjectNode> removed = ports("publish-rm");
    List<ObjectNode> added = ports("publish-add");
    PublishedPortParser.markAllAddresses(added, spec);
    Map<String, JsonNode> ports = new java.util.TreeMap<>();
    for (JsonNode port : JsonFieldEditor.items(endpoint, "Ports")) {
      if (removed.stream().noneMatch(gone -> samePort(gone, port))) {
        ports.put(portKey(port), port);
      }
    }
    added.forEach(port -> ports.putIfAbsent(portKey(port), port));
    JsonFieldEditor.setItems(endpoint, "Ports", List.copyOf(ports.values()));
  }

  private List<ObjectNode> ports(String flag) {
    return parsedFlags.values(flag, PublishedPortParser::parse).stream()
        .flatMap(List::stream)
        .toList();
  }

  private static boolean samePort(JsonNode a, JsonNode b) {
    JsonNode address = a.path(PublishedPortParser.HOST_IP);
    return (address.isMissingNode() || address.equals(b.path(PublishedPortParser.HOST_IP)))
        && a.path("TargetPort").asLong() == b.path("TargetPort").asLong()
        && or(a.path("Protocol"), "tcp").equals(or(b.path("Protocol"), "tcp"))
        && or(a.path("PublishMode"), "ingress").equals(or(b.path("PublishMode"), "ingress"));
  }

  private static String portKey(JsonNode port) {
    return port.path("PublishedPort").asLong()
        + ":"
        + port.path("TargetPort").asLong()
        + "/"
        + or(port.path("Protocol"), "tcp")
        + "/"
        + or(port.path("PublishMode"), "ingress")
        + "@"
        + or(port.path(PublishedPortParser.HOST_IP), HostAddresses.ALL);
  }

  private static String or(JsonNode text, String otherwise) {
    return text.asText().isEmpty() ? otherwise : text.asText();
  }

  private void text(ObjectNode node, String flag, String field) {
    if (parsedFlags.has(flag)) {
      JsonFieldEditor.setText(node, field, parsedFlags.text(flag));
    }
  }

  private void flag(ObjectNode node, String flag, String field) {
    if (parsedFlags.has(flag)) {
      node.put(field, parsedFlags.on(flag));
    }
  }

  private void replaceTasks() {
    template.put("ForceUpdate", template.path("ForceUpdate").asLong() + 1);
  }
}
