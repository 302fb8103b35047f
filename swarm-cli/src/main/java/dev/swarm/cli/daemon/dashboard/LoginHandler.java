package dev.swarm.cli.daemon.dashboard;

import dev.swarm.cli.daemon.api.http.ApiClientIdentity;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.DashboardClient;
import dev.swarm.cli.daemon.api.http.JsonErrorHandler;
import dev.swarm.cli.daemon.api.http.SignInAudit;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpCookie;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.Fields;
import org.eclipse.jetty.util.UrlEncoded;

/**
 * Handles dashboard sign-in and sign-out. Only authenticated requests reach the next handler;
 * others get a public asset, a sign-in page or an error.
 */
final class LoginHandler extends Handler.Wrapper {
  static final String SIGN_IN = "/sign-in";
  static final String SIGN_OUT = "/sign-out";

  /**
   * The page that redirects the browser after sign-in; an HTTP redirect may omit the new cookie.
   */
  private static final String FORWARD = "forward.html";

  /**
   * Starts the ID of a session that began with a credential file. The cookie outlasts the session,
   * and then shows which sign-in page the browser needs.
   */
  private static final String USER_SESSION = "user-";

  private static final int FORM_BYTES_MAX = Math.max(4 * PasswordAuth.LENGTH_MAX, 8 << 10);

  private final AuthMethod authMethod;
  private final CredentialSignIn credentials;
  private final LoginSessions loginSessions;
  private final StaticFileHandler files;

  LoginHandler(
      AuthMethod authMethod,
      CredentialSignIn credentials,
      LoginSessions loginSessions,
      StaticFileHandler files,
      Handler inside) {
    super(inside);
    this.authMethod = authMethod;
    this.credentials = credentials;
    this.loginSessions = loginSessions;
    this.files = files;
  }

  @Override
  public boolean handle(Request request, Response response, Callback callback) throws Exception {
    String path = Request.getPathInContext(request);
    return switch (authMethod) {
      case AuthMethod.Certificate _ -> {
        new DashboardSession(browser(request).addTo(Map.of()), () -> {}).attachTo(request);
        yield super.handle(request, response, callback);
      }
      case OneTimeLinkAuth _, PasswordAuth _, AuthMethod.UsersOnly _
          when path.equals(CredentialSignIn.CHALLENGE_PATH) && isPost(request) -> {
        Content.Sink.write(response, true, credentials.challenge(), callback);
        yield true;
      }
      case OneTimeLinkAuth _, PasswordAuth _, AuthMethod.UsersOnly _
          when path.equals(CredentialSignIn.PATH) && isPost(request) -> {
        signInUser(request, response, callback);
        yield true;
      }
      case OneTimeLinkAuth links when path.equals(OneTimeLinkAuth.PATH) -> {
        String key = Request.extractQueryParameters(request).getValue("key");
        if (key != null && links.take(key)) {
          startAdminSession(request, response, callback);
        } else {
          refuse(request, "the link is invalid or was used", "link.html", 403, response, callback);
        }
        yield true;
      }
      case PasswordAuth passwordAuth when path.equals(SIGN_IN) && isPost(request) -> {
        signIn(passwordAuth, request, response, callback);
        yield true;
      }
      case OneTimeLinkAuth _, PasswordAuth _, AuthMethod.UsersOnly _ ->
          handleWithSession(path, request, response, callback);
    };
  }

  private boolean handleWithSession(
      String path, Request request, Response response, Callback callback) throws Exception {
    Optional<DashboardSession> session = session(request);
    if (session.isPresent()) {
      if (path.equals(SIGN_OUT) && isPost(request)) {
        session.get().signOut().run();
        response.setStatus(204);
        callback.succeeded();
        return true;
      }
      session.get().attachTo(request);
      return super.handle(request, response, callback);
    }
    if (path.startsWith(DashboardApiProxy.PREFIX)) {
      JsonErrorHandler.send(
          response,
          new ApiErrorException(401, "not signed in: reload the page to sign in"),
          callback);
    } else if (StaticFileHandler.isPublic(path) && request.getMethod().equals("GET")) {
      files.send(path.substring(1), 200, response, callback);
    } else if (path.equals("/") && cookies(request).anyMatch(id -> id.startsWith(USER_SESSION))) {
      files.send("ended.html", 200, response, callback);
    } else {
      files.send(signInPage(), 200, response, callback);
    }
    return true;
  }

  private String signInPage() {
    return switch (authMethod) {
      case PasswordAuth _ -> "sign-in.html";
      case OneTimeLinkAuth _ -> "link.html";
      case AuthMethod.UsersOnly _, AuthMethod.Certificate _ -> "users.html";
    };
  }

  private void signInUser(Request request, Response response, Callback callback)
      throws IOException {
    // The security filter has checked that a POST has this dashboard's origin.
    String origin = String.valueOf(request.getHeaders().get(HttpHeader.ORIGIN));
    try {
      Map<String, String> user = credentials.verify(form(request), origin, browser(request));
      enter(loginSessions.begin(USER_SESSION, user), request, response, callback);
    } catch (ApiErrorException e) {
      SignInAudit.DASHBOARD.failed(browser(request).address(), e.message());
      JsonErrorHandler.send(response, e, callback);
    }
  }

  private static Fields form(Request request) throws IOException {
    byte[] form;
    try (var in = Content.Source.asInputStream(request)) {
      form = in.readNBytes(FORM_BYTES_MAX);
    }
    Fields fields = new Fields();
    UrlEncoded.decodeTo(
        new String(form, StandardCharsets.UTF_8), fields::add, StandardCharsets.UTF_8);
    return fields;
  }

  private void signIn(
      PasswordAuth passwordAuth, Request request, Response response, Callback callback)
      throws IOException {
    String given = Optional.ofNullable(form(request).getValue("password")).orElse("");
    switch (passwordAuth.attempt(given, Request.getRemoteAddr(request))) {
      case RIGHT -> startAdminSession(request, response, callback);
      case WRONG -> refuse(request, "wrong password", "wrong.html", 403, response, callback);
      case TOO_MANY ->
          refuse(request, "too many wrong passwords", "too-many.html", 429, response, callback);
    }
  }

  private DashboardClient browser(Request request) {
    String subject =
        authMethod instanceof AuthMethod.Certificate ? " " + ApiClientIdentity.of(request) : "";
    return new DashboardClient("dashboard" + subject, ApiClientIdentity.address(request));
  }

  private void refuse(
      Request request,
      String reason,
      String page,
      int status,
      Response response,
      Callback callback) {
    SignInAudit.DASHBOARD.failed(browser(request).address(), reason);
    files.send(page, status, response, callback);
  }

  private void startAdminSession(Request request, Response response, Callback callback) {
    DashboardClient browser = browser(request);
    SignInAudit.DASHBOARD.succeeded(browser.name(), browser.address());
    enter(loginSessions.begin(Map.of()), request, response, callback);
  }

  private void enter(String session, Request request, Response response, Callback callback) {
    HttpCookie cookie =
        HttpCookie.build(cookieName(request), session)
            .path("/")
            .httpOnly(true)
            .secure(request.isSecure())
            .sameSite(HttpCookie.SameSite.STRICT)
            .build();
    Response.addCookie(response, cookie);
    files.send(FORWARD, 200, response, callback);
  }

  private static Stream<String> cookies(Request request) {
    String name = cookieName(request);
    return Request.getCookies(request).stream()
        .filter(cookie -> cookie.getName().equals(name))
        .map(HttpCookie::getValue);
  }

  private Optional<DashboardSession> session(Request request) {
    return cookies(request)
        .flatMap(id ->
            loginSessions
                .use(id)
                .map(headers ->
                    new DashboardSession(
                        browser(request).addTo(headers), () -> loginSessions.end(id)))
                .stream())
        .findFirst();
  }

  /**
   * Returns a cookie name that includes the port, because all ports of a host share their cookies.
   */
  private static String cookieName(Request request) {
    return (request.isSecure() ? "__Host-" : "")
        + "swarm-dashboard-"
        + Request.getLocalPort(request);
  }

  private static boolean isPost(Request request) {
    return request.getMethod().equals("POST");
  }
}
