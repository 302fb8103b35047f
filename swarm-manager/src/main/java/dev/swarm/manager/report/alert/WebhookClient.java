package dev.swarm.manager.report.alert;

import dev.swarm.core.api.Clock;
import dev.swarm.core.report.alert.AlertDelivery.Response;
import dev.swarm.manager.rpc.outbound.HttpEnvironment;
import dev.swarm.v1.ReceiverSpec;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ProxySelector;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.util.Base64;
import java.util.Map;
import javax.net.ssl.SSLException;

/**
 * Makes one HTTP request, with the host's CAs and proxy settings. It follows no redirects and reads
 * no response body.
 */
record WebhookClient(Map<String, String> environment, Duration timeout, Clock clock) {
  /** A failure has its own text, because an exception's message could quote the URL. */
  Response send(AlertMessage message) {
    URI url = URI.create(message.receiver().getUrl());
    try {
      HttpClient.Builder builder = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1);
      HttpEnvironment host = new HttpEnvironment(environment);
      host.proxy(url).map(ProxySelector::of).ifPresent(builder::proxy);
      if (url.getScheme().equals("https")) {
        builder.sslContext(host.tls());
      }
      HttpClient client = builder.build();
      try {
        HttpResponse<?> response =
            client.send(request(url, message), HttpResponse.BodyHandlers.ofInputStream());
        return Response.of(
            response.statusCode(),
            retryAfter(response.headers().firstValue("Retry-After").orElse(""), clock.now()));
      } finally {
        client.shutdownNow();
      }
    } catch (HttpTimeoutException e) {
      return Response.failed("no response within " + timeout.toSeconds() + " s");
    } catch (SSLException e) {
      return Response.failed(
          "the TLS handshake failed, or the manager does not trust the certificate");
    } catch (GeneralSecurityException e) {
      return Response.failed("the manager's CA bundle cannot be read");
    } catch (IOException | UncheckedIOException e) {
      return Response.failed("the connection failed");
    } catch (IllegalArgumentException e) {
      return Response.failed("the URL or the manager's proxy setting is invalid");
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Response.failed("the manager is stopping");
    }
  }

  /** Reads a number of seconds or a date. */
  static Duration retryAfter(String header, Instant now) {
    try {
      return header.matches("[0-9]{1,18}")
          ? Duration.ofSeconds(Long.parseLong(header))
          : Duration.between(
              now, DateTimeFormatter.RFC_1123_DATE_TIME.parse(header, Instant::from));
    } catch (DateTimeException e) {
      return Duration.ZERO;
    }
  }

  private HttpRequest request(URI url, AlertMessage message) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(url).timeout(timeout).header("User-Agent", "swarm");
    if (url.getUserInfo() != null) {
      request.header(
          "Authorization",
          "Basic "
              + Base64.getEncoder()
                  .encodeToString(url.getUserInfo().getBytes(StandardCharsets.UTF_8)));
    }
    if (message.receiver().getFormat() != ReceiverSpec.Format.HEARTBEAT) {
      request
          .header("Content-Type", message.contentType())
          .POST(HttpRequest.BodyPublishers.ofString(message.body()));
    }
    return request.build();
  }
}
