package dev.swarm.manager.operation.proxy;

import dev.swarm.core.api.Clock;
import dev.swarm.core.operation.proxy.DomainCheck;
import dev.swarm.core.pki.SiteCertificate;
import dev.swarm.manager.rpc.outbound.HttpEnvironment;
import dev.swarm.v1.AcmeAccount;
import dev.swarm.v1.ProxyPlan;
import java.io.IOException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * Reaches the CA and the domains, on the threads of {@code blocking}.
 *
 * @param ownAddress this node's advertised host
 */
public record NetworkProxyHost(
    String ownAddress, SecureRandom random, Clock clock, Executor blocking) implements ProxyHost {
  private static final HttpEnvironment ENVIRONMENT = new HttpEnvironment(System.getenv());

  private interface Call<T> {
    T run() throws IOException;
  }

  private static <T> T withAcme4j(Call<T> call) throws IOException {
    try {
      return call.run();
    } catch (NoClassDefFoundError e) {
      throw new IOException(
          "the leader is an application without the library org.shredzone.acme4j:acme4j-client; add"
              + " it to every manager",
          e);
    }
  }

  private <T> CompletionStage<T> start(Call<T> call) {
    return CompletableFuture.supplyAsync(
        () -> {
          try {
            return call.run();
          } catch (IOException e) {
            throw new CompletionException(e);
          }
        },
        blocking);
  }

  @Override
  public AcmeAccount newAccount() throws IOException {
    return withAcme4j(() -> AcmeClient.newAccount(random));
  }

  @Override
  public CompletionStage<SiteCertificate> order(
      ProxyPlan plan, String domain, Optional<X509Certificate> replaced) {
    return start(() ->
        withAcme4j(() -> AcmeClient.order(plan, domain, replaced, ENVIRONMENT, random, clock)));
  }

  @Override
  public CompletionStage<Optional<RenewalWindow>> renewalWindow(
      ProxyPlan plan, X509Certificate certificate) {
    return start(() -> withAcme4j(() -> AcmeClient.renewalWindow(plan, certificate, ENVIRONMENT)));
  }

  @Override
  public CompletionStage<Boolean> probe(ProxyPlan plan, String domain) {
    // A CDN may have cached the response to an earlier token.
    String token = "swarm-" + Long.toHexString(random.nextLong());
    return start(() ->
        new ChallengeProbe(ENVIRONMENT, blocking)
            .isAnswered(domain, token, plan.getAccount().getThumbprint()));
  }

  @Override
  public CompletionStage<?> check(DomainCheck check) {
    return start(() -> {
      DomainCheckClient.run(check, ownAddress);
      return check;
    });
  }
}
