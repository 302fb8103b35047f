package dev.swarm.core.model.spec;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import dev.swarm.core.stage.ServiceSpecFixtures;
import docker.swarmkit.v1.Mount;
import docker.swarmkit.v1.ServiceSpec;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class MountStorageClassificationTest {
  @ParameterizedTest
  @CsvSource({
    "VOLUME,data,'','',LOCAL",
    "VOLUME,data,local,ext4,LOCAL",
    "VOLUME,data-{{.Task.Slot}},'','',LOCAL",
    "VOLUME,data-{{.Task.ID}},'','',NONE",
    "VOLUME,'','','',NONE",
    "VOLUME,data,local,tmpfs,NONE",
    "VOLUME,data,'',nfs,SHARED",
    "VOLUME,'',local,cifs,SHARED",
    "VOLUME,data,rexray/ebs,'',SHARED",
    "CLUSTER,data,'','',SHARED",
    "BIND,/srv/db,'','',SHARED",
    "BIND,/var/run/docker.sock,'','',NONE",
    "BIND,/run/user/1000/docker.sock,'','',NONE",
    "TMPFS,'','','',NONE"
  })
  void writableMountIsClassifiedAndReadOnlyOneIsNotStorage(
      Mount.Type type, String source, String driver, String fileSystem, Storage expected) {
    Mount.Builder mount = Mount.newBuilder().setType(type).setSource(source);
    mount
        .getVolumeOptionsBuilder()
        .getDriverConfigBuilder()
        .setName(driver)
        .putOptions("type", fileSystem);
    assertEquals(expected, Storage.of(mount.build()));
    assertEquals(Storage.NONE, Storage.of(mount.setReadonly(true).build()));
  }

  @Test
  void taskWithLocalVolumeAndBindMountIsClassifiedAsLocalStorage() {
    ServiceSpec spec =
        ServiceSpecFixtures.bind(
            ServiceSpecFixtures.volume(ServiceSpecFixtures.replicated("db", 1), "data"), "/srv");
    assertEquals(Storage.LOCAL, Storage.of(spec.getTask()));
  }

  @ParameterizedTest
  @CsvSource({"0,PT0S", "0s,PT0S", "1500ms,PT1.5S", "1.5m,PT90S", "1h30m,PT90M", "8760h,P365D"})
  void delayIsParsed(String text, Duration expected) {
    assertEquals(Optional.of(expected), RescheduleDelay.parse(text).orElseThrow().limit());
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "30", "-1s", "1d", "Never", "5m ", "8761h", "99999999999999999999h"})
  void malformedDelayIsRejected(String text) {
    ServiceSpec spec =
        ServiceSpecFixtures.label(
            ServiceSpecFixtures.replicated("db", 1), RescheduleDelay.LABEL, text);
    assertFalse(RescheduleDelay.isValid(spec.getAnnotations()));
  }
}
