package dev.swarm.worker.driver.docker;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.spec.ContainerOption;
import dev.swarm.core.model.spec.DeviceMapping;
import dev.swarm.core.model.spec.GpuRequest;
import dev.swarm.core.model.spec.SecurityOption;
import docker.swarmkit.v1.Task;
import java.util.List;
import java.util.Map;

/** Adds the container options in a task's service labels to the Engine API's {@code HostConfig}. */
final class ContainerOptionsConverter {
  private ContainerOptionsConverter() {}

  static void addTo(ObjectNode host, Task task) {
    Map<String, String> labels = task.getServiceAnnotations().getLabelsMap();
    long shmBytes = ContainerOption.shmBytesIn(labels);
    if (shmBytes > 0) {
      host.put("ShmSize", shmBytes);
    }
    ContainerCreateRequest.flag(
        host, "Privileged", !ContainerOption.PRIVILEGED.in(labels).isEmpty());
    ContainerOption.IPC.in(labels).forEach(mode -> host.put("IpcMode", mode));
    ContainerOption.PID.in(labels).forEach(mode -> host.put("PidMode", mode));
    ContainerOption.DEVICES.in(labels).forEach(text -> add(host, DeviceMapping.parse(text)));
    ContainerOption.GPUS.in(labels).forEach(text -> add(host, GpuRequest.parse(text)));
    ContainerOption.SECURITY_OPT.in(labels).forEach(text -> add(host, SecurityOption.parse(text)));
  }

  private static void add(ObjectNode host, DeviceMapping device) {
    if (device.isCdiName()) {
      ObjectNode request = host.withArrayProperty("DeviceRequests").addObject();
      request.put("Driver", DeviceMapping.CDI_DRIVER);
      ContainerCreateRequest.strings(request, "DeviceIDs", List.of(device.source()));
    } else {
      host.withArrayProperty("Devices")
          .addObject()
          .put("PathOnHost", device.source())
          .put("PathInContainer", device.target())
          .put("CgroupPermissions", device.permissions());
    }
  }

  private static void add(ObjectNode host, GpuRequest gpus) {
    ObjectNode request = host.withArrayProperty("DeviceRequests").addObject();
    ContainerCreateRequest.text(request, "Driver", gpus.driver());
    request.put("Count", gpus.count());
    ContainerCreateRequest.strings(request, "DeviceIDs", gpus.deviceIds());
    ArrayNode allOf = request.putArray("Capabilities").addArray();
    gpus.capabilities().forEach(allOf::add);
    request.set("Options", ContainerCreateRequest.object(gpus.options()));
  }

  private static void add(ObjectNode host, SecurityOption option) {
    if (option.equals(SecurityOption.UNMASKED_PATHS)) {
      host.putArray("MaskedPaths");
      host.putArray("ReadonlyPaths");
    } else {
      host.withArrayProperty("SecurityOpt").add(option.text());
    }
  }
}
