package dev.swarm.cli.daemon.api.http;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.google.protobuf.Message;
import dev.swarm.cli.json.JsonValueWithPath;
import dev.swarm.cli.json.ProtobufJsonMapping;
import dev.swarm.core.auth.Principal;
import dev.swarm.v1.KeepData;
import dev.swarm.v1.RollbackAccess;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Fields;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP request and its response, as seen by an Engine API route. Not thread-safe; calls block.
 */
public final class ApiExchange {
  private static final Logger LOG = LoggerFactory.getLogger(ApiExchange.class);

  private final Principal caller;
  private final Request request;
  private final Response response;
  private final Map<String, String> variables;
  private final int apiMinor;
  private final Fields query;
  private Optional<byte[]> read = Optional.empty();
  private boolean proxied;
  private boolean auditedLocally;

  ApiExchange(
      Principal caller,
      Request request,
      Response response,
      Map<String, String> variables,
      int apiMinor) {
    this.caller = caller;
    this.request = request;
    this.response = response;
    this.variables = variables;
    this.apiMinor = apiMinor;
    this.query = query(request);
  }

  private static Fields query(Request request) {
    try {
      return Request.extractQueryParameters(request);
    } catch (RuntimeException e) {
      throw ApiErrorException.badRequest("the query string is not valid: " + e.getMessage());
    }
  }

  public Principal caller() {
    return caller;
  }

  /** Records the request and its result in this node's audit log. */
  public void auditLocally() {
    auditedLocally = true;
  }

  boolean isAuditedLocally() {
    return auditedLocally;
  }

  public Request request() {
    return request;
  }

  /** Returns the path as the client sent it, including the version prefix and query. */
  public String target() {
    return request.getHttpURI().getPathQuery();
  }

  /**
   * Marks the request to be proxied to the container engine, even if its body was read. The caller
   * must not write a response.
   */
  public void proxyToEngine() {
    proxied = true;
    read.ifPresent(body -> request.setAttribute(ProxiedRequestEncoder.BODY, body));
  }

  public void proxyToEngine(String target, JsonNode body) throws IOException {
    proxied = true;
    request.setAttribute(ProxiedRequestEncoder.TARGET, target);
    request.setAttribute(ProxiedRequestEncoder.BODY, HttpBodyCodec.write(body));
  }

  /**
   * Whether the swarm command or its dashboard sent the request. They manage the swarm while the
   * engine is down, whereas Docker's clients take a successful response for a working engine.
   */
  public boolean isFromSwarmCommand() {
    return "swarm".equals(request.getHeaders().get("User-Agent"));
  }

  /** Whether the client expects exactly Docker's behavior, as all but {@code swarm} do. */
  public boolean isFromDockerClient() {
    return !isFromSwarmCommand();
  }

  boolean proxied() {
    return proxied;
  }

  public int apiMinor() {
    return apiMinor;
  }

  public String variable(String name) {
    String value = variables.get(name);
    if (value == null) {
      throw new IllegalStateException(
          "no {" + name + "} variable in the path pattern of this API route");
    }
    return value;
  }

  public Optional<String> parameter(String name) {
    return Optional.ofNullable(query.getValue(name)).filter(value -> !value.isEmpty());
  }

  /**
   * Parses a boolean query parameter as Docker does: any value except empty, 0, no, false and none
   * is true.
   */
  public boolean flag(String name) {
    return switch (parameter(name).orElse("").strip().toLowerCase(Locale.ROOT)) {
      case "", "0", "no", "false", "none" -> false;
      default -> true;
    };
  }

  /** Parses a boolean query parameter, and rejects anything but true, false, t, f, 1 and 0. */
  public boolean strictFlag(String name) {
    String value = parameter(name).orElse("false");
    return switch (value) {
      case "1", "t", "T", "true", "TRUE", "True" -> true;
      case "0", "f", "F", "false", "FALSE", "False" -> false;
      default -> throw ApiErrorException.badRequest("invalid value for " + name + ": " + value);
    };
  }

  /** Returns the {@code keepData} parameter: which losses of data make the request fail. */
  public KeepData keepData() {
    String value = parameter("keepData").orElse("none");
    return switch (value) {
      case "none" -> KeepData.KEEP_DATA_NONE;
      case "mounted" -> KeepData.KEEP_DATA_MOUNTED;
      case "all" -> KeepData.KEEP_DATA_ALL;
      default -> throw ApiErrorException.badRequest("invalid value for keepData: " + value);
    };
  }

  /** Returns what a rollback does if it would open a protected page. */
  public RollbackAccess rollbackAccess() {
    String value = parameter("access").orElse("refuse");
    return switch (value) {
      case "refuse" -> RollbackAccess.ROLLBACK_ACCESS_REFUSE;
      case "keep" -> RollbackAccess.ROLLBACK_ACCESS_KEEP;
      case "widen" -> RollbackAccess.ROLLBACK_ACCESS_WIDEN;
      default -> throw ApiErrorException.badRequest("invalid value for access: " + value);
    };
  }

  /** Returns the {@code version} parameter: the object version on which an update is based. */
  public long objectVersion(String kind) {
    String raw = parameter("version").orElse("");
    try {
      return Long.parseUnsignedLong(raw);
    } catch (NumberFormatException e) {
      throw ApiErrorException.badRequest(
          "invalid "
              + kind
              + " version '"
              + raw
              + "': the query parameter version must be the version of the "
              + kind
              + " that this update is based on");
    }
  }

  public Optional<String> header(String name) {
    return Optional.ofNullable(request.getHeaders().get(name)).filter(value -> !value.isEmpty());
  }

  /**
   * Parses the request body, and keeps its bytes in case the request is proxied to the container
   * engine. Returns empty if the body is not a JSON object, leaving the error to the engine.
   */
  public Optional<ObjectNode> bodyForProxying() throws IOException {
    byte[] body = HttpBodyCodec.bytes(request);
    read = Optional.of(body);
    try {
      return HttpBodyCodec.read(request, body) instanceof ObjectNode object
          ? Optional.of(object)
          : Optional.empty();
    } catch (ApiErrorException notJson) {
      return Optional.empty();
    }
  }

  /** Reads the body as JSON. An empty body yields an empty object. */
  public JsonValueWithPath body() throws IOException {
    byte[] body = HttpBodyCodec.bytes(request);
    read = Optional.of(body);
    return JsonValueWithPath.body(HttpBodyCodec.read(request, body), apiMinor);
  }

  /** Like {@link #body()}, for a route whose requests may exceed the usual size limit. */
  public JsonValueWithPath largeBody(long bytesMax) throws IOException {
    try (InputStream in = bodyStream(bytesMax)) {
      return JsonValueWithPath.body(HttpBodyCodec.read(request, in.readAllBytes()), apiMinor);
    }
  }

  /**
   * Returns a non-JSON body as a stream, which the caller must close.
   *
   * @param bytesMax longer bodies are rejected
   */
  public InputStream bodyStream(long bytesMax) {
    return HttpBodyCodec.stream(request, bytesMax);
  }

  public JsonNode cachedBody() {
    return HttpBodyCodec.read(request, read.orElseThrow());
  }

  public <M extends Message> M body(ProtobufJsonMapping protobufJsonMapping, Class<M> type)
      throws IOException {
    JsonValueWithPath in = body();
    M message = protobufJsonMapping.readAs(type, in);
    logUnknownFields(in);
    return message;
  }

  /** Logs the body's unknown JSON fields at debug level. As in Docker, they are not an error. */
  public void logUnknownFields(JsonValueWithPath in) {
    if (!in.unknownFields().isEmpty()) {
      LOG.debug(
          "API request {} {}: ignored unknown JSON fields {}",
          request.getMethod(),
          request.getHttpURI().getPath(),
          in.unknownFields());
    }
  }

  public void setHeader(String name, String value) {
    response.getHeaders().put(name, value);
  }

  public void reply(int status, JsonNode body) throws IOException {
    setHeader("Content-Type", "application/json");
    reply(status, HttpBodyCodec.write(body));
  }

  /** Replies with 200 and a JSON array, without holding the whole array's JSON in memory. */
  public <T> void replyList(List<T> elements, Function<T, JsonNode> toJson) throws IOException {
    replyJson(out -> HttpBodyCodec.writeArray(elements, toJson, out));
  }

  /** Writes a response body. */
  public interface BodyWriter {
    void writeTo(OutputStream out) throws IOException;
  }

  /** Replies with 200 and JSON of any size. If the writer throws, the response stays incomplete. */
  public void replyJson(BodyWriter writer) throws IOException {
    replyStreamed("application/json", writer);
  }

  /**
   * Replies with 200 and a tar archive of any size. If a read throws, the response stays incomplete
   * and lacks the bytes that were read last, which may be the archive's end marker.
   */
  public void replyArchive(InputStream archive) throws IOException {
    // Only chunked encoding lets a client distinguish a failure from the end of the body.
    if (request.getConnectionMetaData().getHttpVersion() == HttpVersion.HTTP_1_0) {
      throw ApiErrorException.badRequest("downloading an archive requires HTTP/1.1");
    }
    setHeader("Transfer-Encoding", "chunked");
    try {
      replyStreamed("application/x-tar", archive::transferTo);
    } finally {
      if (!response.isCommitted()) {
        response.getHeaders().remove(HttpHeader.TRANSFER_ENCODING);
      }
    }
  }

  private void replyStreamed(String contentType, BodyWriter writer) throws IOException {
    setHeader("Content-Type", contentType);
    response.setStatus(200);
    ChunkedResponseStream body = new ChunkedResponseStream(response);
    writer.writeTo(body);
    body.finish();
  }

  public void reply(int status) throws IOException {
    reply(status, new byte[0]);
  }

  public void reply(int status, byte[] body) throws IOException {
    response.setStatus(status);
    if (status != HttpStatus.NO_CONTENT_204) {
      response.getHeaders().put(HttpHeader.CONTENT_LENGTH, body.length);
    }
    Content.Sink.write(response, true, ByteBuffer.wrap(body));
  }

  /**
   * Sends the 200 status and headers immediately, and returns the body stream, which the caller
   * must close.
   */
  public OutputStream stream(String contentType) throws IOException {
    setHeader("Content-Type", contentType);
    response.setStatus(200);
    Content.Sink.write(response, false, ByteBuffer.allocate(0));
    return Content.Sink.asOutputStream(response);
  }

  /** Docker's response has no body, so only a warning adds one. */
  public void replyWithWarnings(List<String> warnings) throws IOException {
    if (warnings.isEmpty()) {
      reply(200);
    } else {
      ObjectNode body = JsonNodeFactory.instance.objectNode();
      warnings.forEach(body.putArray("Warnings")::add);
      reply(200, body);
    }
  }
}
