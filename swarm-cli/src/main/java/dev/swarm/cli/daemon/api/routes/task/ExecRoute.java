package dev.swarm.cli.daemon.api.routes.task;

import dev.swarm.cli.connection.ExecFrame;
import dev.swarm.cli.daemon.api.http.ApiErrorException;
import dev.swarm.cli.daemon.api.http.ApiExchange;
import dev.swarm.cli.daemon.api.routes.backend.LeaderGrpcClient;
import dev.swarm.cli.json.InvalidJsonException;
import dev.swarm.cli.json.RecordJson;
import dev.swarm.cli.json.SwarmBodies;
import dev.swarm.node.client.ExecRequest;
import dev.swarm.node.client.ExecSession;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.ExecStart;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.HttpStream;
import org.eclipse.jetty.server.Request;

/** Serves {@code POST /swarm/exec}: starts the command, then upgrades the connection. */
public final class ExecRoute {
  /** Longer than the leader's own timeout, whose error names the node. */
  private static final Duration START_TIMEOUT = Duration.ofSeconds(45);

  private static final List<Long> DEFAULT_SIZE = List.of(24L, 80L);

  private final LeaderGrpcClient swarm;

  public ExecRoute(LeaderGrpcClient swarm) {
    this.swarm = swarm;
  }

  public void run(ApiExchange exchange) throws IOException {
    var _ = swarm.channel(); // fails immediately unless this node is a manager
    ExecRequest command = request(RecordJson.read(SwarmBodies.Exec.class, exchange.body()));
    // A web page cannot set this header, so it cannot run commands through a TCP address.
    if (exchange.header("Upgrade").filter(ExecFrame.PROTOCOL::equalsIgnoreCase).isEmpty()) {
      throw ApiErrorException.badRequest(
          "exec requires the header 'Upgrade: " + ExecFrame.PROTOCOL + "'");
    }
    Request request = exchange.request();
    ExecSession session =
        SwarmClient.of(swarm.channels())
            .withTimeout(START_TIMEOUT)
            .exec(command.onBehalfOf(exchange.caller().name()));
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

  private static ExecRequest request(SwarmBodies.Exec in) {
    String target = in.target().orElseThrow(() -> InvalidJsonException.at("Target", "must be set"));
    if (in.cmd().isEmpty() && in.forward().isEmpty() && in.debug().isEmpty()) {
      throw InvalidJsonException.at("Cmd", "must be set");
    }
    ExecStart.Builder start = ExecStart.newBuilder();
    in.forward()
        .ifPresent(to -> start.getForwardBuilder().setPort(to.port()).setCheckOnly(to.checkOnly()));
    in.debug()
        .ifPresent(
            debug -> start.getDebugBuilder().setImage(debug.image()).addAllCommand(debug.cmd()));
    ExecRequest request =
        ExecRequest.of(
            start
                .setTarget(target)
                .addAllCommand(in.cmd().orElse(List.of()))
                .setNode(in.node().orElse(""))
                .setStdin(in.attachStdin())
                .setRunAs(in.options().user())
                .addAllEnv(in.options().env())
                .setWorkingDir(in.options().workingDir())
                .setDetach(in.options().detach())
                .setMainProcess(in.selection().mainProcess())
                .setNewestVersion(in.selection().newestVersion())
                .setAwaitedDeploy(in.selection().awaitedDeploy())
                .build());
    if (!in.tty()) {
      return request;
    }
    List<Long> size = in.consoleSize().orElse(DEFAULT_SIZE);
    if (size.size() != 2) {
      throw InvalidJsonException.at("ConsoleSize", "must be [rows, columns]");
    }
    return request.withTerminal(size.get(0).intValue(), size.get(1).intValue());
  }
}
