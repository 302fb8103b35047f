package dev.swarm.cli.daemon.api.routes.stack;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.google.protobuf.Message;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.http.QueryFilters;
import docker.swarmkit.v1.Version;
import java.io.IOException;
import java.util.List;

/**
 * Lists, inspects, creates, updates and removes objects under {@code /secrets} or {@code /configs}.
 */
public final class SecretOrConfigRoutes<T extends Message, S extends Message> {
  private final SecretOrConfigOperations<T, S> payloads;

  public SecretOrConfigRoutes(SecretOrConfigOperations<T, S> payloads) {
    this.payloads = payloads;
  }

  public void list(ApiExchange apiExchange) throws IOException {
    QueryFilters filters = QueryFilters.of(apiExchange, payloads.filters());
    apiExchange.replyList(
        payloads.list(filters, apiExchange.flag("omitData")), payloads.shape()::write);
  }

  public void inspect(ApiExchange apiExchange) throws IOException {
    apiExchange.reply(200, payloads.shape().write(found(apiExchange)));
  }

  public void create(ApiExchange apiExchange) throws IOException {
    String id = payloads.create(apiExchange.body(payloads.specShape(), payloads.specType()));
    apiExchange.reply(201, JsonNodeFactory.instance.objectNode().put("ID", id));
  }

  public void update(ApiExchange apiExchange) throws IOException {
    S spec = apiExchange.body(payloads.specShape(), payloads.specType());
    long version = apiExchange.objectVersion(payloads.noun());
    payloads.update(
        payloads.id(found(apiExchange)),
        Version.newBuilder().setIndex(version).build(),
        spec,
        apiExchange.isFromDockerClient());
    apiExchange.reply(200);
  }

  public void remove(ApiExchange apiExchange) throws IOException {
    List<String> warnings = payloads.remove(payloads.id(found(apiExchange)));
    if (warnings.isEmpty() || apiExchange.isFromDockerClient()) {
      apiExchange.reply(204);
    } else {
      apiExchange.replyWithWarnings(warnings);
    }
  }

  private T found(ApiExchange apiExchange) {
    return payloads.find(apiExchange.variable("id"));
  }
}
