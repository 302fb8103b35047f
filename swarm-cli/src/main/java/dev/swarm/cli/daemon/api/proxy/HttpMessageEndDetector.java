package dev.swarm.cli.daemon.api.proxy;

import java.nio.ByteBuffer;
import org.eclipse.jetty.http.HttpCompliance;
import org.eclipse.jetty.http.HttpException;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpHeaderValue;
import org.eclipse.jetty.http.HttpParser;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.HttpVersion;

/** Detects the end of an HTTP message by parsing its bytes as they are proxied. Not thread-safe. */
final class HttpMessageEndDetector {
  /** Whether an HTTP message is incomplete, is complete, or lasts until the connection closes. */
  enum State {
    UNDER_WAY,
    /** The message is complete, and another may follow. */
    OVER,
    /** The connection cannot carry another message, or the data is not HTTP. */
    ENDLESS
  }

  private static final int HEAD_BYTES_MAX = 1 << 20;

  private final HttpParser parser;
  private final boolean toHead;
  private int status;
  private boolean closes;
  private boolean complete;
  private State state = State.UNDER_WAY;

  private HttpMessageEndDetector(boolean request, boolean toHead) {
    this.toHead = toHead;
    parser =
        request
            ? new HttpParser(
                new RequestParserHandler(), HEAD_BYTES_MAX, HttpCompliance.RFC2616_LEGACY)
            : new HttpParser(
                new ResponseParserHandler(), HEAD_BYTES_MAX, HttpCompliance.RFC2616_LEGACY);
    parser.setHeaderCacheSize(0);
    parser.setHeadResponse(toHead);
  }

  static HttpMessageEndDetector ofRequest() {
    return new HttpMessageEndDetector(true, false);
  }

  /**
   * Creates a detector for the final response to a request, skipping interim (1xx) responses.
   *
   * @param toHead whether the request is a HEAD, whose response never has a body
   */
  static HttpMessageEndDetector ofReply(boolean toHead) {
    return new HttpMessageEndDetector(false, toHead);
  }

  /** Parses more bytes. Any bytes after the message's end remain in {@code bytes}. */
  State read(ByteBuffer bytes) {
    while (bytes.hasRemaining() && state == State.UNDER_WAY) {
      int before = bytes.remaining();
      boolean _ = parser.parseNext(bytes);
      if (complete && isInterim()) {
        complete = false;
        parser.reset();
        parser.setHeadResponse(toHead);
      } else if (complete) {
        state = closes || status == HttpStatus.SWITCHING_PROTOCOLS_101 ? State.ENDLESS : State.OVER;
      } else if (parser.isState(HttpParser.State.EOF_CONTENT) || bytes.remaining() == before) {
        state = State.ENDLESS;
      }
    }
    return state;
  }

  private boolean isInterim() {
    return HttpStatus.isInformational(status) && status != HttpStatus.SWITCHING_PROTOCOLS_101;
  }

  private class BaseParserHandler implements HttpParser.HttpHandler {
    @Override
    public boolean content(ByteBuffer part) {
      return false;
    }

    @Override
    public boolean headerComplete() {
      return false;
    }

    @Override
    public boolean contentComplete() {
      return false;
    }

    @Override
    public boolean messageComplete() {
      complete = true;
      return true;
    }

    @Override
    public void parsedHeader(HttpField field) {}

    /**
     * Gives up on finding the end of a truncated HTTP message, so that it is proxied until the
     * connection closes.
     */
    @Override
    public void earlyEOF() {
      state = State.ENDLESS;
    }

    @Override
    public void badMessage(HttpException failure) {
      state = State.ENDLESS;
    }
  }

  private final class RequestParserHandler extends BaseParserHandler
      implements HttpParser.RequestHandler {
    @Override
    public void startRequest(String method, String uri, HttpVersion version) {}
  }

  private final class ResponseParserHandler extends BaseParserHandler
      implements HttpParser.ResponseHandler {
    @Override
    public void startResponse(HttpVersion version, int code, String reason) {
      status = code;
      closes = version != HttpVersion.HTTP_1_1;
    }

    @Override
    public void parsedHeader(HttpField field) {
      closes |=
          field.getHeader() == HttpHeader.CONNECTION
              && field.contains(HttpHeaderValue.CLOSE.asString());
    }
  }
}
