package dev.swarm.cli.client.command.spec;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.client.command.flag.UsageError;
import dev.swarm.cli.http.Json;
import dev.swarm.compose.EnvVariableReader;
import dev.swarm.core.docker.ImageReference;
import dev.swarm.core.text.DurationParser;
import dev.swarm.core.text.NumberParser;
import dev.swarm.core.text.TextSplitter;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;

/** Builds the Engine API's ServiceSpec from the flags of {@code service create}. */
public final class ServiceSpecBuilder {
  static final String JOBS_ONLY = "--max-concurrent is for replicated jobs only";

  private final ParsedFlags parsedFlags;
  private final List<String> operands;
  private final ObjectIdResolver objectIdResolver;
  private final EnvVariableReader envVariableReader;
  private final ServicePolicyFlagApplier servicePolicyFlagApplier;

  private ServiceSpecBuilder(
      ParsedFlags parsedFlags,
      List<String> operands,
      Map<String, String> envVariableReader,
      ObjectIdResolver objectIdResolver) {
    this.parsedFlags = parsedFlags;
    this.operands = operands;
    this.objectIdResolver = objectIdResolver;
    this.envVariableReader = new EnvVariableReader(envVariableReader);
    this.servicePolicyFlagApplier = new ServicePolicyFlagApplier(parsedFlags);
  }

  /**
   * Builds the spec.
   *
   * @param operands the image, or the executable with {@code --runtime process}, and its arguments
   * @param environment the client's environment variables
   * @throws UsageError for invalid or conflicting flags
   */
  public static ObjectNode of(
      ParsedFlags parsedFlags,
      List<String> operands,
      Map<String, String> environment,
      ObjectIdResolver objectIdResolver)
      throws IOException {
    return new ServiceSpecBuilder(parsedFlags, operands, environment, objectIdResolver).spec();
  }

  private ObjectNode spec() throws IOException {
    ObjectNode spec = Json.object();
    JsonFieldEditor.setText(spec, "Name", parsedFlags.text("name"));
    JsonFieldEditor.setMap(
        spec, "Labels", TextSplitter.map(parsedFlags.values("label", FlagValueParsers::label)));
    ServicePolicyFlagApplier.onDisconnect(parsedFlags, spec);
    ServicePolicyFlagApplier.rescheduleAfter(parsedFlags, spec);
    MaintenanceFlags.apply(parsedFlags, spec);
    SchedulingLabelFlags.apply(parsedFlags, spec);
    ObjectNode template = spec.putObject("TaskTemplate");
    switch (parsedFlags.text("runtime")) {
      case "", "container" -> container(template.putObject("ContainerSpec"));
      case ProcessRuntimeFlagValidator.NAME -> process(template);
      default -> throw new IllegalStateException("runtime " + parsedFlags.text("runtime"));
    }
    task(template);
    ObjectNode mode = spec.putObject("Mode");
    mode(mode);
    servicePolicyFlagApplier.updatePolicy(spec, "update", "UpdateConfig");
    servicePolicyFlagApplier.updatePolicy(spec, "rollback", "RollbackConfig");
    boolean job = mode.has("ReplicatedJob") || mode.has("GlobalJob");
    if (job && (spec.has("UpdateConfig") || spec.has("RollbackConfig"))) {
      throw UsageError.conflict("--update-… and --rollback-… flags cannot be used with jobs");
    }
    endpoint(spec.putObject("EndpointSpec"));
    return spec;
  }

  private void process(ObjectNode template) throws IOException {
    ProcessRuntimeFlagValidator.check(parsedFlags);
    template.put("Runtime", ProcessRuntimeFlagValidator.NAME);
    ObjectNode process = template.putObject("ProcessSpec");
    process.set("Command", Json.strings(operands));
    process.set("Env", Json.strings(variables()));
    process
        .put("Dir", parsedFlags.text("workdir"))
        .put("StopSignal", parsedFlags.text("stop-signal"));
    graceNanos().ifPresent(nanos -> process.put("StopGracePeriod", nanos));
  }

  private void container(ObjectNode container) throws IOException {
    container.put("Image", ImageReference.normalized(operands.getFirst()));
    JsonFieldEditor.setStrings(container, "Args", operands.subList(1, operands.size()));
    JsonFieldEditor.setStrings(
        container,
        "Command",
        parsedFlags.value("entrypoint", TextSplitter::shell).orElse(List.of()));
    JsonFieldEditor.setStrings(container, "Env", variables());
    JsonFieldEditor.setText(container, "Hostname", parsedFlags.text("hostname"));
    JsonFieldEditor.setMap(
        container,
        "Labels",
        TextSplitter.map(parsedFlags.values("container-label", FlagValueParsers::label)));
    JsonFieldEditor.setText(container, "Dir", parsedFlags.text("workdir"));
    JsonFieldEditor.setText(container, "User", parsedFlags.text("user"));
    JsonFieldEditor.setStrings(container, "Groups", parsedFlags.all("group"));
    JsonFieldEditor.setText(container, "StopSignal", parsedFlags.text("stop-signal"));
    graceNanos().ifPresent(nanos -> container.put("StopGracePeriod", nanos));
    setIfOn(container, "TTY", "tty");
    setIfOn(container, "ReadOnly", "read-only");
    container.put("Init", parsedFlags.on("init"));
    JsonFieldEditor.setText(container, "Isolation", parsedFlags.text("isolation"));
    parsedFlags
        .value("oom-score-adj", NumberParser::signed)
        .ifPresent(n -> container.put("OomScoreAdj", n));
    JsonFieldEditor.setItems(container, "Mounts", parsedFlags.values("mount", MountParser::parse));
    names(container);
    kernel(container);
    servicePolicyFlagApplier.health(container);
    files(container);
  }

  private void names(ObjectNode container) {
    ObjectNode dns = container.putObject("DNSConfig");
    JsonFieldEditor.setStrings(dns, "Nameservers", parsedFlags.values("dns", FlagValueParsers::ip));
    JsonFieldEditor.setStrings(
        dns, "Search", parsedFlags.values("dns-search", FlagValueParsers::dnsSearch));
    JsonFieldEditor.setStrings(dns, "Options", parsedFlags.all("dns-option"));
    JsonFieldEditor.setStrings(
        container, "Hosts", parsedFlags.values("host", FlagValueParsers::extraHost));
  }

  private void kernel(ObjectNode container) {
    JsonFieldEditor.setMap(container, "Sysctls", TextSplitter.map(parsedFlags.all("sysctl")));
    List<ObjectNode> ulimits =
        new ArrayList<>(parsedFlags.values("ulimit", FlagValueParsers::ulimit));
    ulimits.sort(Comparator.comparing(limit -> limit.path("Name").asText()));
    JsonFieldEditor.setItems(container, "Ulimits", ulimits);
    NavigableSet<String> added = FlagValueParsers.capabilities(parsedFlags.all("cap-add"));
    NavigableSet<String> dropped = FlagValueParsers.capabilities(parsedFlags.all("cap-drop"));
    dropped.removeIf(added::contains);
    JsonFieldEditor.setStrings(container, "CapabilityAdd", allOr(added));
    JsonFieldEditor.setStrings(container, "CapabilityDrop", allOr(dropped));
  }

  static List<String> allOr(NavigableSet<String> capabilities) {
    return capabilities.contains("ALL") ? List.of("ALL") : List.copyOf(capabilities);
  }

  private void files(ObjectNode container) throws IOException {
    var secret = SecretAndConfigReferenceParser.Kind.SECRET;
    List<ObjectNode> secrets =
        parsedFlags.values("secret", text -> SecretAndConfigReferenceParser.parse(secret, text));
    if (!secrets.isEmpty()) {
      Map<String, String> ids =
          objectIdResolver.secretIds(SecretAndConfigReferenceParser.names(secret, secrets));
      JsonFieldEditor.setItems(container, "Secrets", resolved(secret, secrets, ids));
    }
    var config = SecretAndConfigReferenceParser.Kind.CONFIG;
    List<ObjectNode> configs =
        new ArrayList<>(
            parsedFlags.values(
                "config", text -> SecretAndConfigReferenceParser.parse(config, text)));
    Optional<ObjectNode> credential =
        parsedFlags
            .value("credential-spec", FlagValueParsers::credentialSpec)
            .filter(spec -> !spec.isEmpty());
    credential
        .map(spec -> spec.path("Config").asText())
        .filter(name -> !name.isEmpty())
        .ifPresent(name -> configs.add(runtimeConfig(name)));
    Map<String, String> ids = Map.of();
    if (!configs.isEmpty()) {
      ids = objectIdResolver.configIds(SecretAndConfigReferenceParser.names(config, configs));
      JsonFieldEditor.setItems(container, "Configs", resolved(config, configs, ids));
    }
    if (credential.isPresent()) {
      ObjectNode spec = credential.get();
      if (spec.has("Config")) {
        String name = spec.path("Config").asText();
        spec.put("Config", ids.getOrDefault(name, name));
      }
      container.putObject("Privileges").set("CredentialSpec", spec);
    }
  }

  /**
   * Returns a reference to the config that holds a Windows credential spec. It is not mounted as a
   * file.
   */
  static ObjectNode runtimeConfig(String name) {
    ObjectNode reference = Json.object();
    reference.putObject("Runtime");
    return reference.put(SecretAndConfigReferenceParser.Kind.CONFIG.nameField(), name);
  }

  static List<ObjectNode> resolved(
      SecretAndConfigReferenceParser.Kind kind,
      List<ObjectNode> references,
      Map<String, String> ids) {
    try {
      return SecretAndConfigReferenceParser.resolve(kind, references, ids);
    } catch (IllegalArgumentException e) {
      throw UsageError.conflict(String.valueOf(e.getMessage()));
    }
  }

  private void task(ObjectNode template) throws IOException {
    List<ObjectNode> networks = new ArrayList<>();
    for (ObjectNode network : parsedFlags.values("network", NetworkAttachmentParser::parse)) {
      networks.add(
          network.put("Target", objectIdResolver.networkId(network.path("Target").asText())));
    }
    networks.sort(Comparator.comparing(network -> network.path("Target").asText()));
    JsonFieldEditor.setItems(template, "Networks", networks);
    ObjectNode resources = template.putObject("Resources");
    resources.putObject("Limits");
    resources.putObject("Reservations");
    servicePolicyFlagApplier.resources(template);
    List<ObjectNode> generic =
        parsedFlags.values("generic-resource", FlagValueParsers::genericResource);
    JsonFieldEditor.setItems(
        JsonFieldEditor.child(resources, "Reservations"), "GenericResources", generic);
    servicePolicyFlagApplier.restartPolicy(template);
    ObjectNode placement = template.putObject("Placement");
    JsonFieldEditor.setStrings(placement, "Constraints", parsedFlags.all("constraint"));
    JsonFieldEditor.setItems(
        placement,
        "Preferences",
        parsedFlags.values("placement-pref", FlagValueParsers::placementPreference));
    parsedFlags
        .value("replicas-max-per-node", NumberParser::uint)
        .ifPresent(n -> placement.put("MaxReplicas", n));
    if (!parsedFlags.text("log-driver").isEmpty()) {
      ObjectNode driver =
          template.putObject("LogDriver").put("Name", parsedFlags.text("log-driver"));
      JsonFieldEditor.setMap(driver, "Options", TextSplitter.map(parsedFlags.all("log-opt")));
    }
  }

  private void mode(ObjectNode mode) {
    Optional<Long> replicas = parsedFlags.value("replicas", NumberParser::uint);
    Optional<Long> concurrent = parsedFlags.value("max-concurrent", NumberParser::uint);
    String implied = parsedFlags.on("system") ? "global" : "replicated";
    String wanted = parsedFlags.text("mode").isEmpty() ? implied : parsedFlags.text("mode");
    switch (wanted) {
      case "replicated" -> {
        reject(concurrent.isPresent(), JOBS_ONLY);
        ObjectNode replicated = mode.putObject("Replicated");
        replicas.ifPresent(n -> replicated.put("Replicas", n));
      }
      case "replicated-job" -> {
        ObjectNode job = mode.putObject("ReplicatedJob");
        concurrent.or(() -> replicas).ifPresent(n -> job.put("MaxConcurrent", n));
        replicas.ifPresent(n -> job.put("TotalCompletions", n));
      }
      case "global", "global-job" -> {
        reject(
            replicas.isPresent(),
            "--replicas cannot be used with --mode "
                + wanted
                + ", which runs one task on every node");
        reject(
            parsedFlags.value("replicas-max-per-node", NumberParser::uint).orElse(0L) > 0,
            "--replicas-max-per-node cannot be used with --mode "
                + wanted
                + ", which runs one task on every node");
        reject(concurrent.isPresent(), JOBS_ONLY);
        mode.putObject(wanted.equals("global") ? "Global" : "GlobalJob");
      }
      default -> throw new IllegalStateException("mode " + wanted);
    }
  }

  private static void reject(boolean condition, String message) {
    if (condition) {
      throw UsageError.conflict(message);
    }
  }

  private void endpoint(ObjectNode endpoint) {
    String mode = parsedFlags.text("endpoint-mode").toLowerCase(Locale.ROOT);
    endpoint.put("Mode", mode.isEmpty() ? "vip" : mode);
    List<ObjectNode> ports =
        parsedFlags.values("publish", PublishedPortParser::parse).stream()
            .flatMap(List::stream)
            .toList();
    JsonFieldEditor.setItems(endpoint, "Ports", ports);
  }

  private List<String> variables() throws IOException {
    parsedFlags.values("env", envVariableReader::complete);
    return envVariableReader.collect(parsedFlags.all("env-file"), parsedFlags.all("env"));
  }

  private Optional<Long> graceNanos() {
    return parsedFlags.value("stop-grace-period", DurationParser::parseNanos);
  }

  private void setIfOn(ObjectNode node, String field, String flag) {
    if (parsedFlags.on(flag)) {
      node.put(field, true);
    }
  }
}
