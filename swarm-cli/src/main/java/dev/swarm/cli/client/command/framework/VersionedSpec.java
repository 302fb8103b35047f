package dev.swarm.cli.client.command.framework;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.json.ApiViews;
import dev.swarm.cli.json.RecordJson;

/**
 * The spec of a service, a node or the swarm as JSON, with the version that an update must name.
 */
public record VersionedSpec(String id, long version, JsonNode spec) {
  public static VersionedSpec of(JsonNode object) {
    ApiViews.Versioned read = RecordJson.readResponse(ApiViews.Versioned.class, object);
    return new VersionedSpec(read.id(), read.version().index(), read.spec());
  }

  /** Returns the update route, such as {@code /nodes/ID/update?version=N} for "nodes". */
  public RequestTarget updateTarget(String kind) {
    RequestTarget target =
        kind.equals("swarm")
            ? RequestTarget.of(kind, "update")
            : RequestTarget.of(kind, id, "update");
    return target.with("version", Long.toString(version));
  }
}
