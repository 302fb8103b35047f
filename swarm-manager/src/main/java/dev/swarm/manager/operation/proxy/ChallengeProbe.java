package dev.swarm.manager.operation.proxy;

import dev.swarm.core.pki.TlsContexts;
import dev.swarm.host.Timeouts;
import dev.swarm.manager.rpc.outbound.HttpEnvironment;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** Fetches a domain's challenge URL as a CA would, without using up an order. Blocks. */
record ChallengeProbe(HttpEnvironment environment, Executor blocking) {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private enum Result {
    ANSWERED,
    REDIRECTED,
    FAILED
  }

  /** Any redirect counts as one to HTTPS, so that a foreign server cannot choose the next URL. */
  boolean isAnswered(String domain, String token, String thumbprint) {
    String url = "://" + domain + "/.well-known/acme-challenge/" + token;
    String answer = token + "." + thumbprint;
    try {
      Result result = fetch(URI.create("http" + url), answer);
      if (result == Result.REDIRECTED) {
        result = fetch(URI.create("https" + url), answer);
      }
      return result == Result.ANSWERED;
    } catch (IOException | UncheckedIOException | IllegalArgumentException e) {
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private Result fetch(URI url, String answer) throws IOException, InterruptedException {
    HttpClient.Builder builder =
        HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .sslContext(TlsContexts.unverified());
    environment.proxy(url).map(ProxySelector::of).ifPresent(builder::proxy);
    HttpClient client = builder.build();
    // A request's own timeout does not cover the response's body.
    Timeouts.delayed(TIMEOUT.toSeconds(), TimeUnit.SECONDS, blocking).execute(client::shutdownNow);
    try {
      HttpResponse<InputStream> response =
          client.send(
              HttpRequest.newBuilder(url).timeout(TIMEOUT).header("User-Agent", "swarm").build(),
              HttpResponse.BodyHandlers.ofInputStream());
      if (response.statusCode() / 100 == 3) {
        return Result.REDIRECTED;
      }
      byte[] body = response.body().readNBytes(answer.length());
      return new String(body, StandardCharsets.US_ASCII).equals(answer)
          ? Result.ANSWERED
          : Result.FAILED;
    } finally {
      client.shutdownNow();
    }
  }
}
