package dev.swarm.cli.daemon.api.routes.stack;

import static org.junit.jupiter.api.Assertions.assertEquals;

import dev.swarm.v1.DeployRequest;
import dev.swarm.v1.StackService;
import java.util.Collections;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DeployRoutesTest {
  @ParameterizedTest
  @CsvSource({"1, 30", "2000, 90", "10000, 110"})
  void largerStackGetsMoreTimeForItsDryRun(int services, long seconds) {
    DeployRequest.Builder request = DeployRequest.newBuilder();
    request
        .getSpecBuilder()
        .addAllServices(Collections.nCopies(services, StackService.getDefaultInstance()));

    assertEquals(seconds, DeployRoutes.timeout(request.build()).toSeconds());
  }
}
