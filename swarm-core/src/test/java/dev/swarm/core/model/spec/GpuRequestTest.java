package dev.swarm.core.model.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.swarm.core.api.Privilege;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class GpuRequestTest {
  @Test
  void requestThatCanNameOtherDevicesAlsoNeedsTheDevicesPrivilege() {
    for (String gpus : List.of("all", "device=0", "driver=nvidia,device=nvidia.com/gpu=0")) {
      assertEquals(Set.of(Privilege.GPUS), ContainerOption.GPUS.privilegesOf(gpus), gpus);
    }
    for (String other :
        List.of(
            "driver=cdi,device=nvidia.com/gpu=0", "driver=nvidia.cdi,device=vendor.com/fpga=0")) {
      assertEquals(
          Set.of(Privilege.GPUS, Privilege.DEVICES),
          ContainerOption.GPUS.privilegesOf(other),
          other);
    }
  }

  @Test
  void cdiRequestWithACountOrOptionsIsRejected() {
    for (String text :
        List.of("driver=cdi", "driver=cdi,count=2", "driver=cdi,device=a.com/b=0,options=x")) {
      assertThrows(IllegalArgumentException.class, () -> GpuRequest.parse(text), text);
    }
  }
}
