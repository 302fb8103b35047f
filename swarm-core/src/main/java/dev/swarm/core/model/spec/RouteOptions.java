package dev.swarm.core.model.spec;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/** The validated options of one route. Only {@link RouteOptionParser} sets them. */
public final class RouteOptions {
  public static final RouteOptions NONE = new RouteOptions();

  /** The JSON around an option's values is shorter than this. */
  private static final int OPTION_BYTES = 400;

  /** Sticky sessions need handlers of their own. */
  private static final int STICKY_BYTES = 3000;

  /**
   * The endpoint that admits or denies each request.
   *
   * @param service as the label names it
   * @param uri a path, and perhaps a query
   */
  public record ForwardAuth(String service, int port, String uri) {}

  boolean accessLog;
  List<String> allowed = List.of();
  Optional<PasswordFile> passwords = Optional.empty();
  boolean compress;
  boolean corsPreflight;
  Optional<ForwardAuth> forwardAuth = Optional.empty();
  final SortedMap<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
  BackendProtocol protocol = BackendProtocol.HTTP;
  Optional<String> redirect = Optional.empty();
  boolean sticky;
  String strippedPrefix = "";

  RouteOptions() {}

  public boolean accessLog() {
    return accessLog;
  }

  /** Returns the subnets of the allowed clients; empty if all clients are allowed. */
  public List<String> allowed() {
    return allowed;
  }

  public Optional<PasswordFile> passwords() {
    return passwords;
  }

  public boolean compress() {
    return compress;
  }

  /** Whether CORS preflights need no credentials. */
  public boolean corsPreflight() {
    return corsPreflight;
  }

  public Optional<ForwardAuth> forwardAuth() {
    return forwardAuth;
  }

  /** Returns the response headers to set. An empty value removes the header. */
  public SortedMap<String, String> headers() {
    return Collections.unmodifiableSortedMap(headers);
  }

  public BackendProtocol protocol() {
    return protocol;
  }

  /** Returns the domain to which the route redirects. */
  public Optional<String> redirect() {
    return redirect;
  }

  public boolean sticky() {
    return sticky;
  }

  /** Returns the start of the path that the backend does not get; may be empty. */
  public String strippedPrefix() {
    return strippedPrefix;
  }

  public boolean needsCredentials() {
    return passwords.isPresent() || forwardAuth.isPresent();
  }

  public boolean restrictsAccess() {
    return !allowed.isEmpty() || needsCredentials();
  }

  /**
   * Names the checks that a request must pass. A route protects a page as well as another if it has
   * all of the other's checks. The names are stored, so they must keep their form.
   */
  public List<String> checks() {
    List<String> checks = new ArrayList<>();
    if (!allowed.isEmpty()) {
      checks.add("allow=" + String.join(",", new TreeSet<>(allowed)));
    }
    passwords.ifPresent(file -> checks.add("basic-auth=" + file.name()));
    forwardAuth.ifPresent(auth -> checks.add("forward-auth=" + auth.service() + auth.uri()));
    if (needsCredentials() && !corsPreflight) {
      checks.add("cors-preflight=false");
    }
    return checks;
  }

  /** Returns an upper limit of what the options add to the proxy's config, or to its secret. */
  int configBytes(DomainRoute route) {
    return (accessLog ? OPTION_BYTES + route.domain().length() : 0)
        + bytes(allowed, 1, 3)
        + passwords.map(file -> bytes(file.hashes().keySet(), 4, 100)).orElse(0)
        + (compress ? OPTION_BYTES : 0)
        + bytes(headers.entrySet().stream().map(String::valueOf).toList(), 2, 8)
        + bytes(redirect.stream().toList(), 1, 0)
        + (corsPreflight ? OPTION_BYTES : 0)
        + bytes(forwardAuth.stream().map(ForwardAuth::uri).toList(), 1, 2 * OPTION_BYTES)
        + (sticky ? STICKY_BYTES : 0)
        + (strippedPrefix.isEmpty() ? 0 : OPTION_BYTES + 2 * strippedPrefix.length());
  }

  private static int bytes(Collection<String> values, int expansion, int perValue) {
    return values.isEmpty()
        ? 0
        : OPTION_BYTES
            + values.stream()
                .mapToInt(
                    value -> expansion * value.getBytes(StandardCharsets.UTF_8).length + perValue)
                .sum();
  }
}
