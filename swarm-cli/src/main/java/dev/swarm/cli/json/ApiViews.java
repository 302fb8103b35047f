package dev.swarm.cli.json;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.core.model.spec.ServiceNames;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The fields that commands use of bodies that the daemon maps with protobuf or proxies, for {@link
 * RecordJson}. {@code ApiViewsTest} compares the names with the protobuf mappings.
 */
public final class ApiViews {
  private ApiViews() {}

  /** A node, service, network, secret or config, or the response to its creation. */
  public record Named(String id, String name, Spec spec, Description description) {
    public record Spec(String name, Map<String, String> labels) {}

    public record Description(String hostname) {}

    public static Named of(JsonNode json) {
      return RecordJson.readResponse(Named.class, json);
    }

    /** Returns a service's name in its Compose file. */
    public String shortName() {
      return ServiceNames.shortName(spec.name(), spec.labels());
    }

    /** See {@link ServiceNames#displayName}. */
    public String displayName() {
      return ServiceNames.displayName(spec.name(), spec.labels());
    }
  }

  public record Versioned(String id, Version version, JsonNode spec) {
    public record Version(long index) {}
  }

  public record ServiceView(ServiceSpecView spec) {
    public record ServiceSpecView(String name, Mode mode, TaskView.Template taskTemplate) {}

    public record Mode(Replicated replicated) {}

    public record Replicated(Optional<Long> replicas) {}

    /** Returns 1 for a service that is not replicated. */
    public long slots() {
      return spec.mode().replicated().replicas().orElse(1L);
    }
  }

  public record TaskView(
      String serviceId,
      String nodeId,
      long slot,
      String desiredState,
      Status status,
      Template spec) {
    public record Status(String message) {}

    public record Template(Container containerSpec) {}

    public record Container(boolean tty) {}
  }

  public record SwarmView(
      int featureLevel,
      Optional<Long> dataPathPort,
      Tokens joinTokens,
      JsonNode tlsInfo,
      boolean rootRotationInProgress) {
    public record Tokens(String worker, String manager) {}
  }

  public record Info(
      SwarmBodies.LocalNode swarm, List<String> securityOptions, List<String> warnings) {}

  public record EngineVersion(String version, List<Named> components) {}

  public record NetworkView(String driver, Ipam ipam) {
    public record Ipam(List<Pool> config) {}

    public record Pool(String subnet) {}
  }

  public record Numbered(long revision) {}

  public record Health(String status, List<HealthNode> nodes) {}

  public record HealthNode(
      String id, String name, boolean certificateInvalid, boolean needsReadmission) {}

  public record Verdict(boolean fits) {}

  public record Distribution(Descriptor descriptor, List<Platform> platforms) {
    public record Descriptor(String digest) {}

    public record Platform(String architecture, String os) {}
  }

  public record NewJoinToken(
      String role,
      String availability,
      Duration expiresAfter,
      Optional<Long> usesMax,
      Optional<Map<String, String>> labels) {}

  public record Rebalance(boolean dryRun, List<String> services) {}

  public record WhatIf(
      Optional<Map<String, Long>> scale,
      Optional<List<String>> lose,
      Optional<List<String>> drain,
      Optional<Boolean> loseAny) {}
}
