package dev.swarm.core.report.health;

import dev.swarm.core.model.NodeId;
import dev.swarm.core.model.spec.DomainWildcards;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.model.spec.OpenedWays;
import dev.swarm.core.network.route.OpenWay;
import dev.swarm.core.network.route.Site;
import dev.swarm.core.operation.proxy.DomainRollouts;
import dev.swarm.core.operation.proxy.ProxyCatalog;
import dev.swarm.core.operation.proxy.ProxyDeployment;
import dev.swarm.core.operation.proxy.ProxyReport;
import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.DomainBackend;
import dev.swarm.v1.DomainStatus;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.RemedyAction;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Reports domains without a good certificate or backend, open ways and outdated proxies. */
final class ProxyHealthRules {
  private static final Duration NOTICE = Duration.ofDays(14);

  private ProxyHealthRules() {}

  static void check(Snapshot state, Instant now, ProblemList problems) {
    checkOpenWays(state, problems);
    if (!ProxyCatalog.plan(state).getEnabled()) {
      checkDisabled(state, problems);
      return;
    }
    ProxyStatus proxy = ProxyReport.status(state, now);
    if (!proxy.getError().isEmpty()) {
      problems.add(
          ProblemKind.PROXY_OUTDATED,
          "swarm-proxy",
          "the proxy cannot be updated: " + proxy.getError(),
          "; ",
          "remove the cause");
    }
    List<NodeId> outdated = ProxyDeployment.outdatedNodes(state, now);
    if (!outdated.isEmpty()) {
      problems.add(
          ProblemKind.PROXY_OUTDATED,
          "swarm-proxy",
          "the proxy on node %s%s serves old certificates or routes"
              .formatted(
                  state.nodeName(outdated.getFirst()),
                  outdated.size() == 1 ? "" : " and %d more".formatted(outdated.size() - 1)),
          "for the reason, run 'swarm service ps swarm-proxy'");
    }
    proxy.getDomainsList().forEach(domain -> check(state, domain, now, problems));
  }

  private static void checkOpenWays(Snapshot state, ProblemList problems) {
    Map<String, Map<String, OpenWay>> byService = new TreeMap<>();
    for (OpenWay way : OpenWay.withoutConsent(Site.all(state))) {
      byService
          .computeIfAbsent(way.service(), key -> new TreeMap<>())
          .putIfAbsent(way.entrance(), way);
    }
    byService.forEach((service, ways) -> {
      ServiceSpec spec = state.serviceNamed(service).orElseThrow().spec();
      problems.add(
          ProblemKind.ROUTE_EXPOSED,
          service,
          ways.values().stream().map(OpenWay::describe).collect(Collectors.joining("; ")),
          "%s. To leave it open, run '%s'"
              .formatted(
                  ways.values().stream()
                      .map(OpenWay::closing)
                      .distinct()
                      .collect(Collectors.joining("; ")),
                  OpenedWays.command(spec, ways.keySet())));
    });
  }

  private static void checkDisabled(Snapshot state, ProblemList problems) {
    for (String domain : ProxyReport.domains(state)) {
      problems.add(
          ProblemKind.DOMAIN_FAILED,
          domain,
          "https://%s is not served: the proxy is disabled".formatted(domain),
          "; ",
          "run 'swarm proxy enable', or remove the domain from its services");
    }
  }

  private static void check(
      Snapshot state, DomainStatus domain, Instant now, ProblemList problems) {
    boolean supplied = !domain.getCertificateSecret().isEmpty();
    Instant end = Durations.toJava(domain.getExpiresAt());
    String rotate = "rotate the secret %s and its key".formatted(domain.getCertificateSecret());
    if (DomainRollouts.isRolloutError(domain.getError())) {
      problems.add(
          ProblemKind.DOMAIN_FAILED,
          domain.getName(),
          "https://%s is not served as configured: %s"
              .formatted(domain.getName(), domain.getError()),
          "; ",
          "for the reason, run 'swarm service ps swarm-proxy'");
    } else if (ProxyReport.hasCheckError(state, domain)) {
      problems.add(
          ProblemKind.DOMAIN_FAILED,
          domain.getName(),
          "https://%s is not served: %s".formatted(domain.getName(), domain.getError()),
          "; ",
          domain.getBackendsList().stream().allMatch(DomainBackend::getStopped)
              ? "start its stopped services, or turn on the domain's maintenance page"
              : "check the port, and the service's tasks and logs");
    } else if (!domain.getError().isEmpty()) {
      Finding finding =
          problems.add(
              ProblemKind.DOMAIN_FAILED,
              domain.getName(),
              (domain.getState() == DomainStatus.State.SERVING
                      ? "the certificate of %s expires at %s, and was not renewed: "
                          .formatted(domain.getName(), end)
                      : "https://%s is not served: ".formatted(domain.getName()))
                  + domain.getError(),
              "; ",
              supplied ? "remove the cause, or " + rotate : orderRemedy(domain));
      if (!supplied && !DomainWildcards.isWildcard(domain.getName())) {
        finding.offer(RemedyAction.Kind.RENEW_CERTIFICATE, domain.getName());
      }
    } else if (supplied && end.isBefore(now.plus(NOTICE))) {
      problems.add(
          ProblemKind.DOMAIN_CERTIFICATE_EXPIRING,
          domain.getName(),
          "the certificate of %s expires at %s".formatted(domain.getName(), end),
          rotate);
    }
  }

  private static String orderRemedy(DomainStatus domain) {
    return DomainWildcards.isWildcard(domain.getName())
        ? "supply the certificate, or remove the route"
        : "remove the cause; to retry now, run 'swarm proxy renew %s'".formatted(domain.getName());
  }
}
