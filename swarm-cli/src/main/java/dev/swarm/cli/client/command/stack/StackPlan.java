package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.cli.client.command.compose.ServiceDependencies.Condition;
import dev.swarm.cli.client.command.diff.ServiceSpecDiff;
import dev.swarm.cli.client.command.secret.SecretOrConfigApplier.Action;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.core.deploy.StackNamespace;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The requests that bring a stack to the state in its Compose files, in the order of the
 * components. {@code stack plan} prints a plan, and {@code stack deploy} applies it.
 *
 * @param pruned the services to remove
 * @param networks the create requests of the missing networks
 */
record StackPlan(
    StackNamespace stack,
    List<JsonNode> pruned,
    List<ObjectNode> networks,
    List<Payload> payloads,
    List<Stage> stages) {

  /**
   * A secret or config that the stack defines.
   *
   * @param id the ID in the planned service specs; a placeholder if {@link #isNew}
   * @param warnings for a preview; a deploy prints the warnings of its own requests
   */
  record Payload(
      SecretOrConfigKind kind, ObjectNode spec, Action action, String id, List<String> warnings) {
    String name() {
      return spec.path("Name").asText();
    }

    /** Returns whether the deploy creates the object or a new version of it. */
    boolean isNew() {
      return action == Action.CREATED || action == Action.NEW_VERSION;
    }
  }

  /**
   * Services that are submitted together.
   *
   * @param after the services that must meet a condition first, by full name
   */
  record Stage(Map<String, Condition> after, List<Service> services) {}

  /**
   * A service to create or update. An unchanged service is submitted too, which runs a job again,
   * resumes a paused update and stores new registry credentials.
   *
   * @param current the service as the cluster has it; empty for a new service
   */
  record Service(ObjectNode spec, Optional<JsonNode> current, ServiceSpecDiff diff) {
    String name() {
      return spec.path("Name").asText();
    }

    boolean isJob() {
      return spec.path("Mode").has("ReplicatedJob") || spec.path("Mode").has("GlobalJob");
    }
  }

  List<Service> services() {
    return stages.stream().flatMap(stage -> stage.services().stream()).toList();
  }
}
