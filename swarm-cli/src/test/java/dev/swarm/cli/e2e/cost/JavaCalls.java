package dev.swarm.cli.e2e.cost;

import static java.util.Map.entry;

import dev.swarm.compose.ComposeFile;
import dev.swarm.core.api.ResolveImage;
import dev.swarm.node.client.DeployOptions;
import dev.swarm.node.client.ExecRequest;
import dev.swarm.node.client.ExecSession;
import dev.swarm.node.client.Feed;
import dev.swarm.node.client.LogLine;
import dev.swarm.node.client.LogQuery;
import dev.swarm.node.client.Specs;
import dev.swarm.node.client.SwarmClient;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.UpdateUserRequest;
import dev.swarm.v1.UserRole;
import dev.swarm.v1.UserSpec;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;

/** The Java client's call for each row of {@link CostTable} that has one. */
final class JavaCalls {
  interface Call {
    void make(SwarmClient swarm, Path directory) throws IOException;
  }

  private static final Duration LIMIT = Duration.ofMinutes(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final Map<String, String> APP = Map.of("com.docker.stack.namespace", "app");

  static final Map<String, Call> BY_COMMAND =
      Map.ofEntries(
          call("join-token", (swarm, _) -> swarm.joinTokens()),
          call("join-token create", (swarm, _) -> swarm.limitedJoinTokens().create(DAY, 1)),
          call("join-token ls", (swarm, _) -> swarm.limitedJoinTokens().list()),
          call("health", (swarm, _) -> swarm.alerts().problems()),
          call("stats", (swarm, _) -> swarm.stats().all()),
          call("whatif", (swarm, _) -> swarm.whatIf().scale("app_idle", 1).predict()),
          call("update", (swarm, _) -> swarm.setRescheduleAfter("10m")),
          call("rebalance", (swarm, _) -> swarm.moves().planRebalance("app_web")),
          call("alert add", (swarm, _) -> swarm.alerts().add(receiver())),
          call("alert ls", (swarm, _) -> swarm.alerts().list()),
          call("alert rm", (swarm, _) -> swarm.alerts().remove("new")),
          call("alert test", (swarm, _) -> swarm.alerts().test("beat")),
          call("alert silence", (swarm, _) -> swarm.alerts().silence("hook", DAY)),
          call("user create", (swarm, _) -> swarm.users().create(user(), DAY)),
          call("user ls", (swarm, _) -> swarm.users().list()),
          call("user update", (swarm, _) -> swarm.users().update(grant())),
          call("user renew", (swarm, _) -> swarm.users().renew("ci", DAY, Duration.ZERO)),
          call("user rm", (swarm, _) -> swarm.users().remove("new")),
          call("node ls", (swarm, _) -> swarm.nodes().list()),
          call("node inspect", (swarm, _) -> swarm.nodes().get("manager")),
          call("node ps", (swarm, _) -> swarm.tasks().onNode("manager")),
          call("node update", (swarm, _) -> swarm.nodes().setLabel("worker", "n", unique())),
          call("node maintain", (swarm, _) -> swarm.maintenance().status()),
          call(
              "service create",
              (swarm, _) -> swarm.services().create(Specs.container("new", "busybox").replicas(0))),
          call("service ls", (swarm, _) -> swarm.services().list()),
          call("service ps", (swarm, _) -> swarm.tasks().ofService("app_web")),
          call("service inspect", (swarm, _) -> swarm.services().get("app_web")),
          call(
              "service update",
              (swarm, _) -> swarm.services().update("idle", spec -> spec.env("N", unique()))),
          call("service scale", (swarm, _) -> swarm.services().scale("stuck", 1)),
          call("service rollback", (swarm, _) -> swarm.services().rollback("idle")),
          call("service restart", (swarm, _) -> swarm.moves().restart("app_web")),
          call("service run", (swarm, _) -> swarm.jobs().run("job")),
          call("service runs", (swarm, _) -> swarm.jobs().runs("job")),
          call(
              "service logs", (swarm, _) -> read(swarm.services().logs("app_web", LogQuery.all()))),
          call("service rm", (swarm, _) -> swarm.services().remove("new")),
          call("task ls", (swarm, _) -> swarm.tasks().list()),
          call("exec", (swarm, _) -> exec(swarm)),
          call("secret create", (swarm, _) -> swarm.secrets().create("new", data())),
          call("secret ls", (swarm, _) -> swarm.secrets().list()),
          call("secret inspect", (swarm, _) -> swarm.secrets().get("key")),
          call("secret rotate", (swarm, _) -> swarm.secrets().rotate("key", data(), false)),
          call("secret rm", (swarm, _) -> swarm.secrets().remove("new")),
          call("config create", (swarm, _) -> swarm.configs().create("new", data())),
          call("config ls", (swarm, _) -> swarm.configs().list()),
          call("config inspect", (swarm, _) -> swarm.configs().get("settings")),
          call("config rotate", (swarm, _) -> swarm.configs().rotate("settings", data(), false)),
          call("config rm", (swarm, _) -> swarm.configs().remove("new")),
          call("network create", (swarm, _) -> swarm.networks().create(Specs.overlay("new"))),
          call("network ls", (swarm, _) -> swarm.networks().list()),
          call("network inspect", (swarm, _) -> swarm.networks().get("app_default")),
          call("network rm", (swarm, _) -> swarm.networks().remove("new")),
          call("volume ls", (swarm, _) -> swarm.volumes().list()),
          call(
              "volume export",
              (swarm, _) ->
                  swarm.volumes().exportLiveTo("app_data", OutputStream.nullOutputStream())),
          call("volume rm", (swarm, _) -> swarm.volumes().forceRemove("new")),
          call("image ls", (swarm, _) -> swarm.images().list()),
          call("image prune", (swarm, _) -> swarm.images().planPrune()),
          call(
              "stack deploy",
              (swarm, directory) -> swarm.stacks().deploy("new", stack(directory), offline())),
          call(
              "stack plan",
              (swarm, directory) -> swarm.stacks().plan("new", stack(directory), offline())),
          call("stack status", (swarm, _) -> swarm.stacks().latestDeploy("app").status()),
          call("stack services", (swarm, _) -> swarm.services().list(APP)),
          call("stack ps", (swarm, _) -> swarm.tasks().list(APP)),
          call("stack logs", (swarm, _) -> read(swarm.services().stackLogs("app", LogQuery.all()))),
          call("stack history", (swarm, _) -> swarm.stacks().history("app")),
          call("stack rollback", (swarm, _) -> swarm.stacks().rollback("new")),
          call("stack rm", (swarm, _) -> swarm.stacks().remove("new", LIMIT)),
          call("proxy ls", (swarm, _) -> swarm.proxy().status()),
          call("backup ls", (swarm, _) -> swarm.backups().status()));

  private JavaCalls() {}

  private static Map.Entry<String, Call> call(String command, Call call) {
    return entry(command, call);
  }

  private static String unique() {
    return UUID.randomUUID().toString();
  }

  private static byte[] data() {
    return unique().getBytes(StandardCharsets.UTF_8);
  }

  private static ReceiverSpec receiver() {
    return ReceiverSpec.newBuilder().setName("new").setUrl("http://127.0.0.1:8080/").build();
  }

  private static UserSpec user() {
    return UserSpec.newBuilder().setName("new").setRole(UserRole.USER_ROLE_VIEWER).build();
  }

  private static UpdateUserRequest grant() {
    return UpdateUserRequest.newBuilder().setName("ci").addAddStacks("s" + unique()).build();
  }

  private static ComposeFile stack(Path directory) throws IOException {
    return ComposeFile.read(directory.resolve("new.yml"));
  }

  private static DeployOptions offline() {
    return DeployOptions.defaults().resolveImage(ResolveImage.NEVER);
  }

  private static void read(Feed<LogLine> feed) {
    try (feed) {
      feed.forEach(_ -> {});
    }
  }

  private static void exec(SwarmClient swarm) throws IOException {
    try (ExecSession session = swarm.exec(ExecRequest.of("app_web", "true"))) {
      session.transferTo(OutputStream.nullOutputStream(), OutputStream.nullOutputStream());
    }
  }
}
