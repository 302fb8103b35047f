package dev.swarm.cli.node.engineapi.routes;

import static dev.swarm.cli.json.ScalarJsonConverter.BOOL;
import static dev.swarm.cli.json.ScalarJsonConverter.COUNT;
import static dev.swarm.cli.json.ScalarJsonConverter.STRING;

import dev.swarm.cli.http.ExecFrame;
import dev.swarm.cli.json.JsonValueWithPath;
import dev.swarm.cli.node.engineapi.http.ApiClientIdentity;
import dev.swarm.cli.node.engineapi.http.ApiErrorException;
import dev.swarm.cli.node.engineapi.http.ApiExchange;
import dev.swarm.node.client.ExecRequest;
import dev.swarm.node.client.ExecSession;
import dev.swarm.node.client.SwarmClient;
import io.grpc.Channel;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;

/** Serves {@code POST /swarm/exec}: starts the command, then upgrades the connection. */
final class ExecRoute {
  /** Longer than the leader's own timeout, whose error names the node. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(45);

  private static final int DEFAULT_ROWS = 24;
  private static final int DEFAULT_COLUMNS = 80;

  private final LocalSwarmOperations node;
  private final Supplier<Channel> leader;

  ExecRoute(LocalSwarmOperations node, Supplier<Channel> leader) {
    this.node = node;
    this.leader = leader;
  }

  void run(ApiExchange exchange) throws IOException {
    node.requireManager();
    ExecRequest command = read(exchange.body().members());
    // A web page cannot set this header, so it cannot run commands through a TCP address.
    if (exchange.header("Upgrade").filter(ExecFrame.PROTOCOL::equalsIgnoreCase).isEmpty()) {
      throw ApiErrorException.badRequest(
          "exec requires the header 'Upgrade: " + ExecFrame.PROTOCOL + "'");
    }
    Request request = exchange.request();
    ExecSession session =
        SwarmClient.of(leader)
            .withTimeout(START_TIMEOUT)
            .exec(command.onBehalfOf(ApiClientIdentity.of(request)));
    Request.addCompletionListener(
        request,
        failure -> {
          if (failure != null) {
            session.close();
          }
        });
    request.setAttribute(
        HttpStream.UPGRADE_CONNECTION_ATTRIBUTE,
        new ExecConnection(
            request.getConnectionMetaData().getConnection().getEndPoint(),
            request.getComponents().getExecutor(),
            session));
    exchange.setHeader("Connection", "Upgrade");
    exchange.setHeader("Upgrade", ExecFrame.PROTOCOL);
    exchange.setHeader("Swarm-Task-Id", session.taskId());
    exchange.setHeader("Swarm-Node-Id", session.nodeId());
    exchange.reply(HttpStatus.SWITCHING_PROTOCOLS_101);
  }

  private static ExecRequest read(JsonValueWithPath.Members body) {
    String target = text(body.get("Target").orElseThrow(() -> body.bad("Target", "must be set")));
    List<String> command =
        body.get("Cmd").orElseThrow(() -> body.bad("Cmd", "must be set")).elements().stream()
            .map(ExecRoute::text)
            .toList();
    ExecRequest request =
        ExecRequest.of(target, command).onNode(body.get("Node").map(ExecRoute::text).orElse(""));
    if (isOn(body, "AttachStdin")) {
      request = request.withStdin();
    }
    return isOn(body, "Tty") ? withTerminal(request, body.get("ConsoleSize")) : request;
  }

  private static ExecRequest withTerminal(ExecRequest request, Optional<JsonValueWithPath> size) {
    if (size.isEmpty()) {
      return request.withTerminal(DEFAULT_ROWS, DEFAULT_COLUMNS);
    }
    List<JsonValueWithPath> numbers = size.get().elements();
    if (numbers.size() != 2) {
      throw size.get().bad("must be [rows, columns]");
    }
    return request.withTerminal(
        (Integer) COUNT.read(numbers.get(0)), (Integer) COUNT.read(numbers.get(1)));
  }

  private static String text(JsonValueWithPath value) {
    return (String) STRING.read(value);
  }

  private static boolean isOn(JsonValueWithPath.Members body, String name) {
    return body.get(name).map(value -> (Boolean) BOOL.read(value)).orElse(false);
  }
}
