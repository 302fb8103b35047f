package dev.swarm.core.operation.proxy;

import com.google.protobuf.Descriptors.FieldDescriptor;
import dev.swarm.core.base.docker.ImageReference;
import dev.swarm.core.control.Checks;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.DefaultImage;
import dev.swarm.core.net.HostPort;
import dev.swarm.core.net.Subnet;
import dev.swarm.core.pki.CertificateChain;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.ProxySettings;
import dev.swarm.v1.UpdateProxyRequest;
import java.util.Optional;

/** Completes, merges and checks the proxy's settings. */
final class ProxyOptions {
  private static final String DIRECTORY = "https://acme-v02.api.letsencrypt.org/directory";
  private static final int SETTINGS_BYTES_MAX = 64 << 10;
  private static final int TRUSTED_PROXIES_MAX = 300;

  private ProxyOptions() {}

  /** Returns the settings to store for a request. */
  static ProxySettings complete(ProxySettings requested) throws RejectedException {
    ProxySettings settings =
        ProxySettings.newBuilder()
            .setAcmeDirectory(DIRECTORY)
            .setImage(DefaultImage.SETTING)
            .mergeFrom(requested)
            .build();
    check(settings);
    return settings;
  }

  static ProxySettings updated(ProxySettings old, UpdateProxyRequest request)
      throws RejectedException {
    ProxySettings.Builder settings = old.toBuilder();
    for (String name : request.getResetSettingsList()) {
      FieldDescriptor field = ProxySettings.getDescriptor().findFieldByName(name);
      if (field == null) {
        throw invalid("the proxy has no setting '%s'".formatted(HostPort.excerpt(name)));
      }
      settings.clearField(field);
    }
    request.getSettings().getAllFields().forEach(settings::setField);
    return settings.build();
  }

  private static void check(ProxySettings settings) throws RejectedException {
    Refuse.ifPresent(Checks.size(settings, SETTINGS_BYTES_MAX, "proxy's settings"));
    Optional<String> flaw = ImageReference.flaw(settings.getImage());
    if (flaw.isPresent()) {
      throw invalid("invalid Caddy image: " + flaw.get());
    }
    checkFront(settings);
    checkAcme(settings);
  }

  private static void checkFront(ProxySettings settings) throws RejectedException {
    int trusted = settings.getTrustedProxiesCount();
    Refuse.ifPresent(
        Checks.range(trusted, 0, TRUSTED_PROXIES_MAX, "the number of trusted proxies"));
    for (String text : settings.getTrustedProxiesList()) {
      if (Subnet.normalize(text).isEmpty()) {
        throw invalid(
            "invalid trusted proxy '%s': write an address, or a subnet such as 192.0.2.0/24"
                .formatted(HostPort.excerpt(text)));
      }
    }
    if (settings.getProxyProtocol() && trusted == 0) {
      throw invalid("the PROXY protocol needs the load balancer's address as a trusted proxy");
    }
    if (!settings.getHealthPath().matches("|(?=.{2,200}$)(/[\\w~-][\\w.~-]*)+")) {
      throw invalid("the health path must be like /healthz");
    }
  }

  private static void checkAcme(ProxySettings settings) throws RejectedException {
    if (!settings.getEmail().matches("|[\\w.+-]{1,64}@[A-Za-z0-9.-]{1,253}")) {
      throw invalid("the email address must be like NAME@DOMAIN");
    }
    String directory = settings.getAcmeDirectory();
    if (!directory.matches("https://[A-Za-z0-9][A-Za-z0-9.-]*(:\\d{1,5})?(/[\\w./~-]*)?")) {
      throw invalid("the ACME directory must be a URL like " + DIRECTORY);
    }
    if (settings.getAcmeCa().isEmpty()) {
      return;
    }
    try {
      var _ = CertificateChain.parse(settings.getAcmeCaBytes().toByteArray());
    } catch (CredentialException e) {
      throw invalid("cannot read the ACME directory's CA: " + e.getMessage());
    }
  }

  private static RejectedException invalid(String message) {
    return new RejectedException(Refuse.invalid(message));
  }
}
