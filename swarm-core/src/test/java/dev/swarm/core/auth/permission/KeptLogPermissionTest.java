package dev.swarm.core.auth.permission;

import static dev.swarm.core.auth.permission.DeployerFixture.mount;
import static dev.swarm.core.auth.permission.DeployerFixture.service;
import static dev.swarm.core.auth.permission.DeployerFixture.web;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.google.protobuf.ByteString;
import dev.swarm.core.auth.Role;
import dev.swarm.core.model.wire.KeptLogs;
import dev.swarm.core.model.wire.LogCursor;
import docker.swarmkit.v1.LogMessage;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.SubscribeLogsMessage;
import docker.swarmkit.v1.Task;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class KeptLogPermissionTest {
  private static final ServiceSpec PLAIN = web(_ -> {});
  private static final ServiceSpec FOREIGN = service("bank", "bank_web", _ -> {});

  private final DeployerFixture shop = new DeployerFixture();
  private final SubscribeLogsMessage.Builder sent = SubscribeLogsMessage.newBuilder();

  @BeforeEach
  void createServices() {
    shop.api.create(PLAIN);
    shop.api.create(FOREIGN);
  }

  @Test
  void deployerReadsAFormerTaskOnlyIfItsSpecAllowedThat() {
    LogMessage own = line("shop_web", "plain", "text");
    describe("plain", PLAIN);
    line("shop_web", "privileged", "text");
    describe("privileged", web(spec -> mount(spec, Mount.Type.BIND, "/etc")));
    line("shop_web", "before-it-joined-the-stack", "text");
    describe("before-it-joined-the-stack", FOREIGN);
    line("bank_web", "of-another-service", "text");
    describe("of-another-service", PLAIN);
    line("shop_web", "undescribed", "text");
    line("shop_web", "malformed", "text");
    sent.addTasksBuilder().setId("malformed").setSpec(ByteString.copyFromUtf8("\7"));

    assertReceives(own);
  }

  @Test
  void deployerGetsOnlyTheNoticesOfItsOwnServices() {
    LogMessage own = line("shop_web", "", LogCursor.GAP_PREFIX + "why)");
    line("bank_web", "", LogCursor.GAP_PREFIX + "why)");
    line("shop_web", "", "no notice");
    line("shop_web", "undescribed", LogCursor.GAP_PREFIX + "written by a task)");

    assertReceives(own);
  }

  private LogMessage line(String service, String task, String text) {
    LogMessage.Builder line = sent.addMessagesBuilder().setData(ByteString.copyFromUtf8(text));
    line.getContextBuilder().setServiceId(shop.api.service(service).id().value()).setTaskId(task);
    return line.build();
  }

  private void describe(String task, ServiceSpec spec) {
    sent.addTasks(
        KeptLogs.describe(
            Task.newBuilder()
                .setId(task)
                .setServiceAnnotations(spec.getAnnotations())
                .setSpec(spec.getTask())
                .build()));
  }

  private void assertReceives(LogMessage line) {
    assertEquals(
        SubscribeLogsMessage.newBuilder().addMessages(line).build(),
        new ResponseFilter(DeployerFixture.CI, shop.api.snapshot)
            .apply(Role.DEPLOYER, sent.build()));
  }
}
