package dev.swarm.manager.operation.proxy;

import com.google.protobuf.ByteString;
import dev.swarm.core.api.Clock;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.pki.CertificateChain;
import dev.swarm.core.pki.CredentialException;
import dev.swarm.core.pki.PrivateKeys;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.manager.rpc.outbound.HttpEnvironment;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxyPlan;
import dev.swarm.v1.ProxySettings;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.StringWriter;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.security.spec.X509EncodedKeySpec;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.PollableResource;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.RenewalInfo;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeNotSupportedException;
import org.shredzone.acme4j.exception.AcmeProtocolException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;
import org.shredzone.acme4j.toolbox.JoseUtils;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Orders certificates. This is the only class that needs acme4j. Blocks. */
final class AcmeClient {
  private static final Logger LOG = LoggerFactory.getLogger(AcmeClient.class);
  private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);
  private static final List<Duration> FIRST_POLLS =
      Stream.of(100, 200, 400, 800).map(Duration::ofMillis).toList();

  /** Concurrent first logins would each register the account, which a CA may reject. */
  private static final Lock LOGIN = new ReentrantLock();

  private AcmeClient() {}

  static AcmeAccount newAccount(SecureRandom random) {
    KeyPair key = PrivateKeys.generate(random);
    return AcmeAccount.newBuilder()
        .setPrivateKey(ByteString.copyFrom(PrivateKeys.encode(key.getPrivate())))
        .setPublicKey(ByteString.copyFrom(key.getPublic().getEncoded()))
        .setThumbprint(
            Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString(JoseUtils.thumbprint(key.getPublic())))
        .build();
  }

  static SiteCertificate order(
      ProxyPlan plan,
      String domain,
      Optional<X509Certificate> replaced,
      HttpEnvironment environment,
      SecureRandom random,
      Clock clock)
      throws IOException {
    HttpClient http = client(plan.getSettings(), environment);
    try {
      Order order = newOrder(loginAlone(session(plan, http), plan), domain, replaced);
      for (Authorization authorization : order.getAuthorizations()) {
        authorize(authorization);
      }
      KeyPair key = PrivateKeys.generate(random);
      order.waitUntilReady(STEP_TIMEOUT);
      order.execute(key);
      pollBriefly(order);
      if (order.waitForCompletion(STEP_TIMEOUT) != Status.VALID) {
        throw new IOException(refusal(order.getError()));
      }
      StringWriter chain = new StringWriter();
      order.getCertificate().writeCertificate(chain);
      return SiteCertificate.of(
          domain,
          chain.toString().getBytes(StandardCharsets.US_ASCII),
          PrivateKeys.encode(key.getPrivate()),
          clock.now());
    } catch (AcmeRateLimitedException e) {
      throw new ProxyHost.RateLimitedException(
          "the CA says: " + e.getMessage(), e.getRetryAfter().orElse(Instant.EPOCH));
    } catch (AcmeException | CredentialException | GeneralSecurityException e) {
      throw new IOException(
          "cannot order from "
              + plan.getSettings().getAcmeDirectory()
              + ": "
              + e.getMessage()
              + (e.getCause() == null ? "" : ": " + Reason.of(e.getCause())),
          e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the manager is stopping");
    } finally {
      http.shutdownNow();
    }
  }

  static Optional<ProxyHost.RenewalWindow> renewalWindow(
      ProxyPlan plan, X509Certificate certificate, HttpEnvironment environment) throws IOException {
    HttpClient http = client(plan.getSettings(), environment);
    try {
      Session session = session(plan, http);
      // The request is not signed, so it needs no account URL.
      RenewalInfo info =
          new Login(session.getServerUri().toURL(), keyOf(plan.getAccount()), session)
              .bindRenewalInfo(certificate);
      Optional<Instant> askAgain = info.fetch();
      return Optional.of(
          new ProxyHost.RenewalWindow(
              info.getSuggestedWindowStart(), info.getSuggestedWindowEnd(), askAgain));
    } catch (AcmeNotSupportedException e) {
      return Optional.empty();
    } catch (AcmeException
        | AcmeProtocolException
        | CredentialException
        | GeneralSecurityException e) {
      throw new IOException(Reason.of(e), e);
    } finally {
      http.shutdownNow();
    }
  }

  private static Session session(ProxyPlan plan, HttpClient http) {
    return new Session(
        URI.create(plan.getSettings().getAcmeDirectory()),
        new GenericAcmeProvider() {
          @Override
          public HttpClient createHttpClient(NetworkSettings settings) {
            return http;
          }
        });
  }

  /** A CA exempts a replacement from its rate limits, but accepts only one for a certificate. */
  private static Order newOrder(Login login, String domain, Optional<X509Certificate> replaced)
      throws AcmeException {
    if (replaced.isPresent()) {
      try {
        return login.newOrder().domain(domain).replaces(replaced.get()).create();
      } catch (AcmeServerException | AcmeProtocolException e) {
        LOG.debug(
            "cannot order a replacement for {}, so ordering a new certificate: {}",
            domain,
            Printable.of(Reason.of(e)));
      }
    }
    return login.newOrder().domain(domain).create();
  }

  private static Login loginAlone(Session session, ProxyPlan plan)
      throws AcmeException, GeneralSecurityException, CredentialException, InterruptedException {
    LOGIN.lockInterruptibly();
    try {
      return login(session, keyOf(plan.getAccount()), plan.getSettings().getEmail());
    } finally {
      LOGIN.unlock();
    }
  }

  /** The contact is optional, so one that the CA rejects must not prevent certificates. */
  private static Login login(Session session, KeyPair key, String email) throws AcmeException {
    AccountBuilder account = new AccountBuilder().agreeToTermsOfService().useKeyPair(key);
    if (email.isEmpty()) {
      return account.createLogin(session);
    }
    try {
      return account.addEmail(email).createLogin(session);
    } catch (AcmeServerException e) {
      if (!e.getType().toString().matches(".*:(invalidContact|invalidEmail|unsupportedContact)")) {
        throw e;
      }
      LOG.warn(
          "the CA rejects the contact address, so the account gets none: {}",
          Printable.of(Reason.of(e)));
      return login(session, key, "");
    }
  }

  /** Every proxy can already answer, because the answer follows from the token and the account. */
  private static void authorize(Authorization authorization)
      throws IOException, AcmeException, InterruptedException {
    if (authorization.getStatus() == Status.VALID) {
      return;
    }
    Http01Challenge challenge =
        authorization
            .findChallenge(Http01Challenge.class)
            .orElseThrow(() -> new IOException("the CA offers no HTTP challenge"));
    if (challenge.getStatus() == Status.PENDING) {
      challenge.trigger();
    }
    pollBriefly(challenge);
    if (challenge.waitForCompletion(STEP_TIMEOUT) != Status.VALID) {
      throw new ProxyHost.ChallengeFailedException(refusal(challenge.getError()));
    }
  }

  /** Unless the CA names a time, acme4j would ask for a result only every 3 s. */
  private static void pollBriefly(PollableResource step)
      throws AcmeException, InterruptedException {
    for (Duration pause : FIRST_POLLS) {
      if (step.getStatus() == Status.VALID || step.getStatus() == Status.INVALID) {
        return;
      }
      Thread.sleep(pause);
      if (step.fetch().isPresent()) {
        return;
      }
    }
  }

  private static String refusal(Optional<Problem> problem) {
    return "the CA says: " + problem.map(Problem::toString).orElse("the order is invalid");
  }

  private static KeyPair keyOf(AcmeAccount account)
      throws GeneralSecurityException, CredentialException {
    return new KeyPair(
        KeyFactory.getInstance("EC")
            .generatePublic(new X509EncodedKeySpec(account.getPublicKey().toByteArray())),
        PrivateKeys.decode(account.getPrivateKey().toByteArray()));
  }

  private static HttpClient client(ProxySettings settings, HttpEnvironment environment)
      throws IOException {
    HttpClient.Builder http = HttpClient.newBuilder().connectTimeout(Duration.ofSeconds(30));
    try {
      environment
          .proxy(URI.create(settings.getAcmeDirectory()))
          .map(ProxySelector::of)
          .ifPresent(http::proxy);
    } catch (IllegalArgumentException e) {
      // The exception's message could quote a password.
      throw new IOException("the leader's HTTPS_PROXY is invalid");
    }
    try {
      if (settings.getAcmeCa().isEmpty()) {
        return http.sslContext(environment.tls()).build();
      }
      KeyStore roots = KeyStore.getInstance(KeyStore.getDefaultType());
      roots.load(null, null);
      for (X509Certificate root :
          CertificateChain.parse(settings.getAcmeCaBytes().toByteArray()).certificates()) {
        roots.setCertificateEntry(SiteCertificate.fingerprint(root), root);
      }
      TrustManagerFactory trust =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      trust.init(roots);
      SSLContext tls = SSLContext.getInstance("TLS");
      tls.init(null, trust.getTrustManagers(), null);
      return http.sslContext(tls).build();
    } catch (GeneralSecurityException | CredentialException e) {
      throw new IOException(
          "cannot read the CA certificates for the ACME directory: " + Reason.of(e), e);
    }
  }
}
