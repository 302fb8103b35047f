package dev.swarm.core.model.spec;

import dev.swarm.core.base.text.Nearest;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.net.HostPort;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Comparator;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Recognizes a request for the {@link ReadOnlySocket} that is misspelled or misplaced. */
public final class SocketLabelMistakes {

  private static final Pattern QUALIFIERS = Pattern.compile("docker|task|readonly");
  private static final String NAME = Nearest.letters(ReadOnlySocket.LABEL);
  private static final String VALUE = Nearest.letters(ReadOnlySocket.VALUE);

  private SocketLabelMistakes() {}

  /** Names the setting despite which the service's tasks get an unrestricted socket. */
  public static Optional<String> find(ServiceSpec spec) {
    ContainerSpec container = spec.getTask().getContainer();
    if (!ReadOnlySocket.mountsSocket(container) || ReadOnlySocket.isSet(spec)) {
      return Optional.empty();
    }
    return Stream.of(
            labels("label", spec.getAnnotations().getLabelsMap()),
            labels("container label", container.getLabelsMap()),
            container.getMountsList().stream()
                .flatMap(mount -> labels("volume label", mount.getVolumeOptions().getLabelsMap())),
            container.getEnvList().stream()
                .map(variable -> variable.split("=", 2))
                .filter(parts -> parts.length == 2 && isName(parts[0]) && isValue(parts[1]))
                .map(parts -> "variable " + HostPort.excerpt(parts[0])))
        .flatMap(settings -> settings)
        .min(Comparator.naturalOrder())
        .map(Printable::of);
  }

  private static Stream<String> labels(String kind, Map<String, String> labels) {
    return labels.entrySet().stream()
        .filter(label -> resembles(label.getKey(), label.getValue()))
        .map(label -> kind + " " + HostPort.excerpt(label.getKey()));
  }

  /** Whether a label is the one for the read-only socket, or was probably meant to be. */
  public static boolean resembles(String key, String value) {
    if (key.equals(ReadOnlySocket.OPT_OUT_LABEL)) {
      return !Set.of("true", "false").contains(Nearest.letters(value));
    }
    String name = Nearest.letters(key);
    return isName(key)
        || ((name.contains("sock") || name.startsWith("devswarm"))
            && (isValue(value) || name.endsWith(VALUE)));
  }

  private static boolean isName(String key) {
    return Nearest.isTypo(QUALIFIERS.matcher(Nearest.letters(key)).replaceAll(""), NAME);
  }

  private static boolean isValue(String value) {
    return Nearest.letters(value).equals("ro") || Nearest.isTypo(Nearest.letters(value), VALUE);
  }
}
