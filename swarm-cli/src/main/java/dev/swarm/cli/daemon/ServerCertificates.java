package dev.swarm.cli.daemon;

import dev.swarm.cli.daemon.api.http.TlsCertificateFiles;
import dev.swarm.cli.daemon.options.DaemonOptions;
import dev.swarm.core.model.NodeCondition;
import dev.swarm.core.report.health.DateHealthRules;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports the certificates of the API and the dashboard that expire soon. Thread-safe. */
final class ServerCertificates {
  private static final Logger LOG = LoggerFactory.getLogger(ServerCertificates.class);

  private final List<TlsCertificateFiles> files;

  /** A renewed file counts only once the servers have loaded it. */
  private final Map<Path, List<X509Certificate>> loaded = new ConcurrentHashMap<>();

  ServerCertificates(DaemonOptions options) {
    files = options.tlsFiles();
    reread();
  }

  void reread() {
    for (TlsCertificateFiles each : files) {
      try {
        loaded.put(each.cert(), each.chain());
      } catch (IOException e) {
        LOG.debug("cannot read a certificate; its server reports the error", e);
      }
    }
  }

  List<NodeCondition> conditions(Instant now) {
    List<NodeCondition> found = new ArrayList<>();
    loaded.forEach((file, chain) ->
        chain.stream()
            .filter(one ->
                DateHealthRules.isDue(
                    one.getNotBefore().toInstant(), one.getNotAfter().toInstant(), now))
            .map(one -> file + " is valid until " + one.getNotAfter().toInstant())
            .forEach(detail ->
                found.add(
                    new NodeCondition(NodeCondition.Kind.SERVER_CERTIFICATE_EXPIRING, detail))));
    return found;
  }
}
