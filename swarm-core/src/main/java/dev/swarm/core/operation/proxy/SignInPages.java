package dev.swarm.core.operation.proxy;

import dev.swarm.core.model.spec.DomainWildcards;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Finds oauth2-proxy's sign-in page among the routes. Unlike other auth services, oauth2-proxy
 * answers 401 and leaves the redirect to the proxy.
 *
 * @param served each domain's backends, the longest path first
 */
record SignInPages(SortedMap<String, List<Backend>> served) {
  private static final String CHECK = "/oauth2/auth";
  private static final String PAGE = "/oauth2/sign_in";

  /**
   * Returns the page's URL for a visitor of {@code domain}, with Caddy's placeholders. It is empty
   * if no route leads to the page without a session.
   */
  Optional<String> url(AuthService auth, String domain) {
    String check = auth.uri().split("\\?", 2)[0];
    if (!check.endsWith(CHECK)) {
      return Optional.empty();
    }
    String page = check.substring(0, check.length() - CHECK.length()) + PAGE;
    if (leadsTo(auth, domain, page)) {
      // Only an absolute URL would need oauth2-proxy's --whitelist-domain.
      return Optional.of(page + "?rd={http.request.uri_escaped}");
    }
    return served.keySet().stream()
        .filter(other -> !DomainWildcards.isWildcard(other) && leadsTo(auth, other, page))
        .findFirst()
        .map(other ->
            "https://%s%s?rd=https://{http.request.host}{http.request.uri_escaped}"
                .formatted(other, page));
  }

  private boolean leadsTo(AuthService auth, String domain, String path) {
    return served.getOrDefault(domain, List.of()).stream()
        .filter(backend -> backend.route().coversPath(path))
        .findFirst()
        .filter(backend -> backend.service().id().equals(auth.service().id()))
        .filter(backend -> backend.redirect().isEmpty() && backend.access().auths().isEmpty())
        .isPresent();
  }
}
