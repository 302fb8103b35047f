package dev.swarm.compose.mount;

import dev.swarm.core.base.text.Printable;
import dev.swarm.core.operation.deploy.StackNamespace;
import dev.swarm.core.operation.image.ImageVolumeQuery;
import java.util.Map;
import java.util.TreeMap;

/** A container of Docker Compose, as it was before the adoption. */
public record AdoptedContainer(Inspected details) {
  public static final String LABEL = "com.docker.compose.";

  public String id() {
    return details.text("Id");
  }

  public String name() {
    return Printable.of(details.text("Name").replaceFirst("^/", ""));
  }

  public String service() {
    return label("service");
  }

  public int number() {
    String number = label("container-number");
    return number.matches("\\d{1,9}") ? Integer.parseInt(number) : 1;
  }

  /** Whether {@code docker compose run} created it. */
  public boolean isOneOff() {
    return label("oneoff").equals("True");
  }

  public boolean isRunning() {
    return details.on("State", "Running");
  }

  /** Whether the engine would start it at boot, even after a stop. */
  public boolean restartsAlways() {
    return details.text("HostConfig", "RestartPolicy", "Name").equals("always");
  }

  public String imageId() {
    return details.text("Image");
  }

  /** Returns the volumes' names and the host paths that it can write, by their targets. */
  public Map<String, String> written() {
    Map<String, String> sources = new TreeMap<>();
    for (Inspected mount : details.at("Mounts").items()) {
      String type = mount.text("Type");
      if (mount.on("RW") && type.matches("volume|bind")) {
        sources.put(
            ImageVolumeQuery.normalized(mount.text("Destination")),
            mount.text(type.equals("bind") ? "Source" : "Name"));
      }
    }
    return sources;
  }

  /** Returns the names of its anonymous volumes, by their targets. */
  public Map<String, String> anonymousVolumes() {
    Map<String, String> volumes = written();
    volumes
        .values()
        .removeIf(
            name -> !AnonymousVolumes.isAnonymous(new StackNamespace(label("project")), name));
    return volumes;
  }

  private String label(String name) {
    return details.text("Config", "Labels", LABEL + name);
  }
}
