package dev.swarm.node.client;

import dev.swarm.core.Arguments;
import dev.swarm.core.PublicApi;
import dev.swarm.core.base.level.ClusterFeature;
import dev.swarm.core.progress.DomainProgress;
import dev.swarm.v1.DisableProxyRequest;
import dev.swarm.v1.GetProxyRequest;
import dev.swarm.v1.MaintenancePageRequest;
import dev.swarm.v1.ProxyGrpc;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.ProxyStatus;
import dev.swarm.v1.UpdateDomainRequest;
import dev.swarm.v1.UpdateProxyRequest;
import dev.swarm.worker.api.SwarmException;
import java.time.Duration;
import java.util.List;

/**
 * Manages the HTTPS proxy, like {@code swarm proxy}. A service gets a domain from {@link
 * ServiceBuilder#domain}.
 */
@PublicApi
public final class HttpsProxy {
  private final RetryingManagerConnection connection;

  HttpsProxy(RetryingManagerConnection connection) {
    this.connection = connection;
  }

  /**
   * Starts the proxy, and keeps the earlier settings that {@code settings} omits; {@link #update}
   * can reset them. This accepts the CA's terms of service.
   *
   * @throws AlreadyExistsException if a service publishes port 80 or 443
   */
  public ProxyStatus enable(ProxySettings settings) {
    Arguments.notNull("settings", settings);
    requireLevel(settings);
    return connection.callService(ProxyGrpc::newBlockingStub, stub -> stub.enableProxy(settings));
  }

  /**
   * Changes the settings that {@code changes} has, and keeps the others.
   *
   * @param reset the fields that return to their defaults, such as {@code health_path}
   */
  public ProxyStatus update(ProxySettings changes, String... reset) {
    Arguments.notNull("changes", changes, "reset", reset);
    requireLevel(changes);
    var request =
        UpdateProxyRequest.newBuilder()
            .setSettings(changes)
            .addAllResetSettings(List.of(reset))
            .build();
    return connection.callService(ProxyGrpc::newBlockingStub, stub -> stub.updateProxy(request));
  }

  /** An older leader would ignore the setting. */
  private void requireLevel(ProxySettings settings) {
    if (settings.getMetrics()) {
      connection.require(ClusterFeature.PROXY_METRICS, "turn on the proxy's metrics");
    }
  }

  /** Removes the proxy's service. The certificates stay. */
  public void disable() {
    var _ =
        connection.callService(
            ProxyGrpc::newBlockingStub,
            stub -> stub.disableProxy(DisableProxyRequest.getDefaultInstance()));
  }

  /** Returns the settings, and each domain's services and certificate. */
  public ProxyStatus status() {
    return connection.callService(
        ProxyGrpc::newBlockingStub, stub -> stub.getProxy(GetProxyRequest.getDefaultInstance()));
  }

  /**
   * Orders a new certificate now, also instead of a supplied one. For a wildcard, removes its
   * supplied certificate, and orders one for each of its domains.
   */
  public void renew(String domain) {
    useCertificate(domain, "", "");
  }

  /**
   * Serves the PEM chain and key in two secrets, and follows their rotations. A wildcard such as
   * {@code *.example.com} covers present and future domains, except those with a supplied
   * certificate of their own.
   */
  public void useCertificate(String domain, String certificateSecret, String keySecret) {
    Arguments.notNull(
        "domain", domain, "certificateSecret", certificateSecret, "keySecret", keySecret);
    var request =
        UpdateDomainRequest.newBuilder()
            .setDomain(domain)
            .setCertificateSecret(certificateSecret)
            .setKeySecret(keySecret)
            .build();
    var _ = connection.callService(ProxyGrpc::newBlockingStub, stub -> stub.updateDomain(request));
  }

  /**
   * Answers all requests for the domain with 503 and a page, until {@link #endMaintenance}. Deploys
   * keep the page. To wait until it applies, call {@link #awaitRoutes}.
   *
   * @param message plain text of at most 500 characters; empty for a standard text
   * @throws NotFoundException if no service has the domain
   */
  public void startMaintenance(String domain, String message) {
    Arguments.notNull("domain", domain, "message", message);
    updatePage(MaintenancePageRequest.newBuilder().setDomain(domain).setMessage(message).build());
  }

  /** Sends the domain's requests to its services again. */
  public void endMaintenance(String domain) {
    Arguments.notNull("domain", domain);
    updatePage(MaintenancePageRequest.newBuilder().setDomain(domain).setOff(true).build());
  }

  private void updatePage(MaintenancePageRequest request) {
    connection.require(ClusterFeature.MAINTENANCE_PAGES, "show a maintenance page");
    var _ =
        connection.callService(
            ProxyGrpc::newBlockingStub, stub -> stub.updateMaintenancePage(request));
  }

  /**
   * Waits until every new request gets the domain's latest routes or maintenance page.
   *
   * @throws SwarmException if the leader cannot update the proxy
   * @throws WaitTimeoutException if the timeout expires
   */
  public void awaitRoutes(String domain, Duration timeout) {
    Arguments.notNull("domain", domain, "timeout", timeout);
    var _ =
        ConditionPoller.await(
            connection,
            timeout,
            "the routes of " + domain,
            poll -> new HttpsProxy(poll).status(),
            status -> DomainProgress.ofRoutes(status, domain),
            SwarmException::new);
  }

  /**
   * Waits until the proxy shows the domain's latest certificate, and its backends respond. Backends
   * are not checked during maintenance.
   *
   * @throws SwarmException with the reason, if the last order has failed or a backend does not
   *     respond
   * @throws WaitTimeoutException if the timeout expires
   */
  public void awaitServing(String domain, Duration timeout) {
    Arguments.notNull("domain", domain, "timeout", timeout);
    var _ =
        ConditionPoller.await(
            connection,
            timeout,
            "https://" + domain,
            poll -> new HttpsProxy(poll).status(),
            status -> DomainProgress.of(status, domain, true),
            SwarmException::new);
  }
}
