package dev.swarm.cli.daemon.api.http;

import java.nio.ByteBuffer;

/**
 * An HTTP request that the daemon proxies to the container engine.
 *
 * @param head the request line and headers, and the body if the daemon has read it
 * @param toHead whether the method is HEAD, so that the response has no body
 * @param framed whether to parse the request and response to find their ends
 * @param staysOpen whether the client wants a keep-alive connection
 * @param lengthUnspecified whether it is a POST without Content-Length or Transfer-Encoding
 */
public record ProxiedRequest(
    ByteBuffer head,
    boolean toHead,
    boolean framed,
    boolean staysOpen,
    boolean lengthUnspecified) {}
