package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.v1.AcmeAccount;

/** Writes the parts of Caddy's configuration that answer a CA's HTTP challenges. */
final class CaddyChallenges {
  private static final String FALLBACK_NAME = "swarm-proxy.invalid";

  private CaddyChallenges() {}

  /** The answer helps only this swarm's account, and lets a first order start without a rollout. */
  static ObjectNode route(AcmeAccount account) {
    ObjectNode route = JsonNodeFactory.instance.objectNode().put("terminal", true);
    route
        .putArray("match")
        .addObject()
        .putObject("path_regexp")
        .put("name", "token")
        .put("pattern", "^/\\.well-known/acme-challenge/([A-Za-z0-9_-]+)$");
    CaddyHandlers.set(route, "static_response")
        // A CDN would reuse the connection, whose task does not have the new domain.
        .put("close", true)
        .put("body", "{http.regexp.token.1}." + account.getThumbprint())
        .putObject("headers")
        .putArray("Content-Type")
        .add("text/plain");
    return route;
  }

  /**
   * Lets a domain without a certificate complete a handshake, with a certificate that each task
   * signs itself. A CA that follows a redirect to HTTPS does not verify it.
   */
  static void addFallbackCertificate(ObjectNode root, ObjectNode lastPolicy) {
    lastPolicy.put("fallback_sni", FALLBACK_NAME);
    // This directory is also writable in a read-only container.
    root.putObject("storage").put("module", "file_system").put("root", "/dev/shm/caddy");
    root.withObject("/apps/pki/certificate_authorities/local").put("install_trust", false);
    root.withArray("/apps/tls/certificates/automate").add(FALLBACK_NAME);
    root.withArray("/apps/tls/automation/policies")
        .addObject()
        .put("disable_ocsp_stapling", true)
        .putArray("issuers")
        .addObject()
        .put("module", "internal");
  }
}
