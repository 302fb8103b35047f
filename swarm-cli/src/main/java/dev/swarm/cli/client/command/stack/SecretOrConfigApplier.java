package dev.swarm.cli.client.command.stack;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.client.command.secret.SecretOrConfigKind;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews.Named;
import dev.swarm.cli.json.RevisionJsonMappings;
import dev.swarm.cli.json.SecretAndConfigJsonMappings;
import dev.swarm.v1.ApplyDataRequest;
import dev.swarm.v1.ApplyDataResponse;
import dev.swarm.v1.ApplyDataResponse.Action;
import docker.swarmkit.v1.Config;
import docker.swarmkit.v1.ConfigSpec;
import java.io.IOException;
import java.util.Optional;

/**
 * Makes a stored secret or config match its spec. If the daemon has no versions, it behaves like
 * Docker: only labels can change.
 */
public record SecretOrConfigApplier(CommandContext context, ApplyDataRequest request) {
  public ApplyDataResponse apply() throws IOException {
    SecretOrConfigKind kind =
        request.hasSecret() ? SecretOrConfigKind.SECRET : SecretOrConfigKind.CONFIG;
    JsonNode spec =
        request.hasSecret()
            ? SecretAndConfigJsonMappings.SECRET_SPEC.write(request.getSecret())
            : SecretAndConfigJsonMappings.CONFIG_SPEC.write(request.getConfig());
    RequestTarget target = RequestTarget.of(kind.noun() + "s", "apply");
    Optional<JsonNode> reply =
        StackRequests.ifFound(() ->
            context.api().post(request.getDryRun() ? target.with("dryRun", "1") : target, spec));
    return reply.isPresent()
        ? RevisionJsonMappings.APPLIED.readResponse(ApplyDataResponse.class, reply.get())
        : withoutVersions(kind, spec).build();
  }

  private ApplyDataResponse.Builder withoutVersions(SecretOrConfigKind kind, JsonNode spec)
      throws IOException {
    // A secret has the same JSON as a config, but never its data.
    ConfigSpec wanted =
        SecretAndConfigJsonMappings.CONFIG_SPEC.readResponse(ConfigSpec.class, spec);
    String name = wanted.getAnnotations().getName();
    ApplyDataResponse.Builder result = ApplyDataResponse.newBuilder();
    Optional<JsonNode> found = StackRequests.ifFound(() -> context.api().get(kind.one(name)));
    if (found.isEmpty()) {
      return result
          .setAction(Action.CREATED)
          .setId(
              request.getDryRun() ? "" : Named.of(context.api().post(kind.creation(), spec)).id());
    }
    Config old = SecretAndConfigJsonMappings.CONFIG.readResponse(Config.class, found.get());
    if (!request.getDryRun()) {
      String version = Long.toString(old.getMeta().getVersion().getIndex());
      context
          .api()
          .post(
              RequestTarget.of(kind.noun() + "s", old.getId(), "update").with("version", version),
              spec);
    } else if (request.hasSecret()) {
      result.addWarnings("this swarm cannot compare secret " + name + " with its source");
    } else if (!old.getSpec().getData().equals(wanted.getData())) {
      throw new IOException(
          "this swarm cannot change the content of config " + name + ": use a new name");
    }
    boolean sameLabels =
        old.getSpec()
            .getAnnotations()
            .getLabelsMap()
            .equals(wanted.getAnnotations().getLabelsMap());
    return result
        .setId(old.getId())
        .setAction(sameLabels ? Action.UNCHANGED : Action.LABELS_UPDATED);
  }
}
