package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.spec.AccessLogLine;
import dev.swarm.core.network.dns.BackendNames;
import dev.swarm.core.network.dns.ProxyRequest;
import java.util.List;

/**
 * Makes Caddy report each request to its node's daemon. Caddy's own metrics would get new series
 * for each Host header that a visitor invents, and would be lost with each proxy task.
 */
final class CaddyMetrics {
  private static final List<String> UNUSED_FIELDS =
      List.of("request", "resp_headers", "user_id", "user_agent", "bytes_read", "size");

  private CaddyMetrics() {}

  /** Attributes a route's requests to its domain. */
  static void count(ArrayNode handlers, String domain) {
    CaddyHandlers.add(handlers, "log_append")
        .put("key", ProxyRequest.DOMAIN_FIELD)
        .put("value", domain);
  }

  /** Must follow all routes, because it extends their {@linkplain CaddyAccessLog access log}. */
  static void configure(ObjectNode root) {
    root.withObject("/apps/http/servers/https/logs").put("skip_unmapped_hosts", false);
    ObjectNode logs = root.withObject("/logging/logs");
    if (logs.has("access")) {
      delete(logs.withObject("/access/encoder"), ProxyRequest.DOMAIN_FIELD);
    } else {
      logs.withArray("/default/exclude").add(AccessLogLine.LOGGER);
    }
    ObjectNode log = logs.putObject("metrics");
    log.putArray("include").add(AccessLogLine.LOGGER);
    // Over UDP, a slow or missing daemon delays no request.
    log.putObject("writer")
        .put("output", "net")
        .put("address", "udp/" + BackendNames.SERVER + ":" + ProxyRequest.PORT);
    ObjectNode encoder = log.putObject("encoder").put("format", "filter");
    ObjectNode json =
        encoder.putObject("wrap").put("format", "json").put("duration_format", "nano");
    List.of("level_key", "message_key", "name_key", "time_key").forEach(key -> json.put(key, ""));
    UNUSED_FIELDS.forEach(field -> delete(encoder, field));
  }

  private static void delete(ObjectNode encoder, String field) {
    encoder.withObject("/fields").putObject(field).put("filter", "delete");
  }
}
