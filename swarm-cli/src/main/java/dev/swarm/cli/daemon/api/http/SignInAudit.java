package dev.swarm.cli.daemon.api.http;

import dev.swarm.core.base.io.Reason;
import dev.swarm.manager.rpc.audit.AuditLog;
import java.security.cert.CertificateException;
import org.eclipse.jetty.io.ssl.SslHandshakeListener;

/** Audits sign-ins. As a bean of a Jetty connector, it records rejected client certificates. */
public record SignInAudit(String object) implements SslHandshakeListener {
  public static final SignInAudit DASHBOARD = new SignInAudit("dashboard");

  private static final String OPERATION = "sign-in";

  public void succeeded(String caller, String address) {
    AuditLog.SHARED.from(address).record(caller, OPERATION, object, "ok");
  }

  /** The caller is known only by its address. */
  public void failed(String address, String reason) {
    AuditLog.SHARED.from(address).denied(address, OPERATION, object, reason);
  }

  @Override
  public void handshakeFailed(SslHandshakeListener.Event event, Throwable failure) {
    if (failure.getCause() instanceof CertificateException rejected) {
      failed(
          ApiClientIdentity.address(event.getEndPoint().getRemoteSocketAddress()),
          Reason.of(rejected));
    }
  }
}
