package dev.swarm.cli.daemon.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import dev.swarm.cli.connection.ApiClient;
import dev.swarm.cli.connection.Endpoint;
import dev.swarm.cli.connection.RequestTarget;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.DashboardClient;
import dev.swarm.cli.daemon.api.http.SignInAudit;
import dev.swarm.cli.daemon.api.http.UserCertificateHeader;
import dev.swarm.core.api.Clock;
import dev.swarm.core.api.IdSource;
import dev.swarm.core.base.io.Reason;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Map;
import java.util.Optional;
import org.eclipse.jetty.util.Fields;

/**
 * Verifies that a browser has the key of a user's credential file. The daemon decides whether the
 * certificate belongs to a user, at sign-in and again for every request.
 */
final class CredentialSignIn {
  static final String CHALLENGE_PATH = "/sign-in/challenge";
  static final String PATH = "/sign-in/credential";

  private final LoginSessions challenges;
  private final Endpoint daemon;

  CredentialSignIn(Endpoint daemon, IdSource ids, Clock clock) {
    this.challenges = new LoginSessions(ids, clock);
    this.daemon = daemon;
  }

  String challenge() {
    return challenges.begin(Map.of());
  }

  /**
   * Returns the headers that make the daemon treat a request as the user's.
   *
   * @param origin part of the signed text, so that another site cannot relay a challenge
   * @throws ApiErrorException if the user cannot sign in
   */
  Map<String, String> verify(Fields form, String origin, DashboardClient browser) {
    String challenge = field(form, "challenge");
    X509Certificate certificate = UserCertificateHeader.decode(field(form, "certificate"));
    String signed = "swarm dashboard sign-in\n" + origin + "\n" + challenge;
    if (!challenges.end(challenge) || !isSigned(signed, field(form, "signature"), certificate)) {
      throw new ApiErrorException(
          403, "cannot sign in: the signature is invalid or was already used; try again");
    }
    Map<String, String> headers = UserCertificateHeader.of(certificate);
    try (ApiClient api = new ApiClient(daemon)) {
      // Docker Engine, which would ignore the header, lacks this route.
      JsonNode user = api.get(RequestTarget.of("swarm", "whoami"), browser.addTo(headers));
      SignInAudit.DASHBOARD.succeeded(user.path("Name").asText(), browser.address());
      return headers;
    } catch (IOException e) {
      throw new ApiErrorException(403, "cannot sign in: " + Reason.of(e));
    }
  }

  private static boolean isSigned(String text, String signature, X509Certificate certificate) {
    try {
      // WebCrypto does not wrap a signature in ASN.1.
      Signature verifier = Signature.getInstance("SHA256withECDSAinP1363Format");
      verifier.initVerify(certificate.getPublicKey());
      verifier.update(text.getBytes(StandardCharsets.UTF_8));
      return verifier.verify(Base64.getDecoder().decode(signature));
    } catch (GeneralSecurityException | IllegalArgumentException e) {
      return false;
    }
  }

  private static String field(Fields form, String name) {
    return Optional.ofNullable(form.getValue(name)).orElse("");
  }
}
