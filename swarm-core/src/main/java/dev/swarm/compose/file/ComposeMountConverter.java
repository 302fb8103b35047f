package dev.swarm.compose.file;

import dev.swarm.compose.yaml.ComposeValues;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.core.base.text.NumberParser;
import dev.swarm.core.operation.deploy.StackNamespace;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.Mount;
import java.util.List;

/** Converts a Compose service's {@code volumes} and {@code tmpfs} to ContainerSpec mounts. */
public record ComposeMountConverter(ComposeProject project, StackNamespace stack) {
  private static final List<String> OPTIONS =
      List.of("bind", "volume", "tmpfs", "image", "cluster");

  public void addMounts(Mapping service, ContainerSpec.Builder container) {
    service.items("volumes").forEach(volume -> container.addMounts(mount((Mapping) volume)));
    service.items("tmpfs").forEach(tmpfs -> container.addMounts(tmpfs((Scalar) tmpfs)));
  }

  private Mount.Builder mount(Mapping volume) {
    String type = volume.text("type").orElse("volume");
    for (String other : OPTIONS) {
      boolean fits = other.equals(type) || (type.equals("npipe") && other.equals("bind"));
      if (!fits && volume.get(other).isPresent()) {
        throw volume.position().error(other + " options are incompatible with type " + type);
      }
    }
    Mount.Builder mount =
        Mount.newBuilder()
            .setType(
                ComposeValues.choice(volume, "type", Mount.Type.class).orElse(Mount.Type.VOLUME))
            .setSource(volume.text("source").orElse(""))
            .setTarget(volume.text("target").orElse(""))
            .setReadonly(volume.on("read_only"));
    ComposeValues.choice(volume, "consistency", Mount.Consistency.class)
        .ifPresent(mount::setConsistency);
    switch (mount.getType()) {
      case VOLUME -> named(volume, mount);
      case BIND, NPIPE -> bind(volume, mount);
      case TMPFS -> temporary(volume, mount);
      case IMAGE -> image(volume, mount);
      case CLUSTER, UNRECOGNIZED -> cluster(volume, mount);
    }
    return mount;
  }

  private Mapping declared(Mapping volume, String name) {
    Mapping all = project.tree().child("volumes");
    if (!all.entries().containsKey(name)) {
      throw volume
          .position()
          .error("undefined volume \"" + name + "\"; declare it under \"volumes:\"");
    }
    return all.child(name);
  }

  private void named(Mapping volume, Mount.Builder mount) {
    if (mount.getSource().isEmpty()) {
      if (project.isProject() && volume.child("volume").on("nocopy")) {
        mount.getVolumeOptionsBuilder().setNocopy(true);
      }
      return;
    }
    Mapping declared = declared(volume, mount.getSource());
    mount.setSource(ComposeValues.name(stack, mount.getSource(), declared));
    Mapping own = volume.child("volume");
    if (ComposeClusterVolumes.isDeclaredAsCluster(declared)) {
      if (own.has("subpath")) {
        throw own.at("subpath").error("a cluster volume can only be mounted as a whole");
      }
      mount.setType(Mount.Type.CLUSTER);
      return;
    }
    Mount.VolumeOptions.Builder options =
        mount.getVolumeOptionsBuilder().setNocopy(own.on("nocopy"));
    own.text("subpath").ifPresent(options::setSubpath);
    if (declared.on("external")) {
      return;
    }
    options.putAllLabels(stack.labelled(declared.map("labels")));
    if (declared.get("driver").isPresent() || declared.get("driver_opts").isPresent()) {
      options.setDriverConfig(ComposeValues.driver(declared, "driver_opts", ""));
    }
  }

  private static void requireSource(Mapping volume, Mount.Builder mount, String type) {
    if (mount.getSource().isEmpty()) {
      throw volume.position().error("invalid " + type + " source, source cannot be empty");
    }
  }

  private static void bind(Mapping volume, Mount.Builder mount) {
    requireSource(volume, mount, "bind");
    if (volume.get("bind").isPresent()) {
      Mapping bind = volume.child("bind");
      Mount.BindOptions.Builder options =
          mount.getBindOptionsBuilder().setCreatemountpoint(bind.on("create_host_path"));
      ComposeValues.choice(bind, "propagation", Mount.BindOptions.Propagation.class)
          .ifPresent(options::setPropagation);
    }
  }

  private static void temporary(Mapping volume, Mount.Builder mount) {
    if (!mount.getSource().isEmpty()) {
      throw volume.position().error("invalid tmpfs source, source must be empty");
    }
    if (volume.get("tmpfs").isPresent()) {
      Mapping tmpfs = volume.child("tmpfs");
      mount
          .getTmpfsOptionsBuilder()
          .setSizeBytes(tmpfs.text("size").map(NumberParser::bytes).orElse(0L))
          .setMode(ComposeValues.fileMode(tmpfs).orElse(0));
    }
  }

  private static void image(Mapping volume, Mount.Builder mount) {
    requireSource(volume, mount, "image");
    volume
        .child("image")
        .text("subpath")
        .ifPresent(path -> mount.getImageOptionsBuilder().setSubpath(path));
  }

  private void cluster(Mapping volume, Mount.Builder mount) {
    requireSource(volume, mount, "cluster");
    if (!mount.getSource().startsWith("group:")) {
      mount.setSource(
          ComposeValues.name(stack, mount.getSource(), declared(volume, mount.getSource())));
    }
  }

  /** Converts a {@code tmpfs} entry, {@code path[:size=64m,mode=1777]}, to a mount. */
  private static Mount.Builder tmpfs(Scalar scalar) {
    int colon = scalar.text().indexOf(':');
    String path = colon < 0 ? scalar.text() : scalar.text().substring(0, colon);
    Mount.Builder mount = Mount.newBuilder().setType(Mount.Type.TMPFS).setTarget(path);
    String options = colon < 0 ? "" : scalar.text().substring(colon + 1);
    for (String option : options.isEmpty() ? new String[0] : options.split(",", -1)) {
      try {
        tmpfs(option, mount);
      } catch (IllegalArgumentException e) {
        throw scalar.position().error("\"" + option + "\": " + e.getMessage());
      }
    }
    return mount;
  }

  private static void tmpfs(String option, Mount.Builder mount) {
    if (option.startsWith("size=")) {
      mount.getTmpfsOptionsBuilder().setSizeBytes(NumberParser.bytes(option.substring(5)));
    } else if (option.matches("mode=0?[0-7]{1,4}")) {
      mount.getTmpfsOptionsBuilder().setMode(Integer.parseInt(option.substring(5), 8));
    } else if (option.equals("ro")) {
      mount.setReadonly(true);
    } else if (option.equals("exec")) {
      mount.getTmpfsOptionsBuilder().setOptions("[[\"exec\"]]");
    } else if (!option.matches(
        "rw|noexec|nosuid|nodev|relatime|defaults")) { // the engine's defaults
      throw new IllegalArgumentException(
          "only size=, mode=, ro, rw, exec, noexec, nosuid and nodev are supported");
    }
  }
}
