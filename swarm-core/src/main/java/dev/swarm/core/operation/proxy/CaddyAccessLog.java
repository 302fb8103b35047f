package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.spec.AccessLogLine;
import docker.swarmkit.v1.TaskSpec;
import java.util.List;

/** Makes Caddy write the access logs of all services to its standard output. */
final class CaddyAccessLog {
  private CaddyAccessLog() {}

  /** Logs the requests of a route. */
  static void add(ObjectNode root, ArrayNode handlers, Backend backend) {
    if (root.at("/logging/logs/access").isMissingNode()) {
      define(root.withObject("/logging/logs"));
    }
    // The domain's other routes get the logger without a name, which no log includes.
    ObjectNode hosts =
        root.withObject("/apps/http/servers/https/logs")
            .put("skip_unmapped_hosts", true)
            .withObject("/logger_names");
    hosts.putArray(backend.route().domain()).add("");
    hosts.putArray(backend.route().domain() + ".").add("");
    CaddyHandlers.add(handlers, "vars")
        .putArray("access_logger_names")
        .add(AccessLogLine.NAME + "." + backend.service().id().value());
    CaddyHandlers.add(handlers, "log_append")
        .put("key", "user_agent")
        .put("value", "{http.request.header.User-Agent}");
  }

  private static void define(ObjectNode logs) {
    logs.withArray("/default/exclude").add(AccessLogLine.LOGGER);
    ObjectNode log = logs.putObject("access");
    log.putArray("include").add(AccessLogLine.LOGGER + "." + AccessLogLine.NAME);
    log.putObject("writer").put("output", "stdout");
    ObjectNode encoder = log.putObject("encoder").put("format", "filter");
    encoder
        .putObject("wrap")
        .put("format", "json")
        .put("level_key", "")
        .put("message_key", "")
        .put("time_format", "iso8601");
    ObjectNode fields = encoder.putObject("fields");
    // Any header can hold a credential, and so can the query or the authority of an absolute URL.
    for (String field : List.of("request>headers", "request>tls", "resp_headers")) {
      fields.putObject(field).put("filter", "delete");
    }
    keep(fields, "request>uri", "(?:[^/?]+//[^/?]*)?([^?]{0,1000})");
    // The engine splits a line of over 16 KiB.
    for (String field : List.of("request>method", "request>host", "user_agent")) {
      keep(fields, field, "(.{0,300})");
    }
  }

  /** Reduces a field to the group in {@code start}. */
  private static void keep(ObjectNode fields, String field, String start) {
    fields
        .putObject(field)
        .put("filter", "regexp")
        .put("regexp", "(?s)^" + start + ".*")
        .put("value", "$1");
  }

  /** The swarm's log limit may be off, and Docker Engine nodes ignore it. */
  static void limit(TaskSpec.Builder proxy) {
    if (!proxy.hasLogDriver()) {
      proxy
          .getLogDriverBuilder()
          .setName("json-file")
          .putOptions("max-size", "10m")
          .putOptions("max-file", "5");
    }
  }
}
