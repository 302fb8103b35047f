package dev.swarm.core.operation.backup;

import dev.swarm.core.base.text.ShellQuoting;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.BackupPathsLabel;
import java.util.List;
import java.util.Optional;

/**
 * Something that backups leave out.
 *
 * @param what names the data, and why it is left out
 * @param remedy what the operator must do before backups count as complete; empty if nothing
 * @param services the services that write the data; empty if there is no remedy
 */
public record Gap(String what, Optional<String> remedy, List<String> services) {
  private static final String IN_FILE =
      "; if the service has a Compose file, set that label there too";

  /**
   * Returns a gap that needs no action, because the operator has chosen it or it has no
   * application's data.
   */
  static Gap accepted(String what) {
    return new Gap(what, Optional.empty(), List.of());
  }

  static Gap undecidedPath(String what, List<Service> services, String path) {
    Service first = services.getFirst();
    return open(
        what,
        services,
        "to save it, run 'swarm service update --label-add %s %s'; to leave it out, use off in place of pause"
                .formatted(label(first, path + "=pause"), first.name())
            + IN_FILE);
  }

  /**
   * Returns the gap of data that no backup can save. The operator can only accept it, by adding
   * {@code name=off} to the service's {@link BackupPathsLabel}.
   */
  static Gap unsavable(String what, List<Service> services, String name) {
    Service first = services.getFirst();
    return open(
        what,
        services,
        "if you save it in another way or do not need it, run 'swarm service update --label-add %s %s'"
                .formatted(label(first, name + "=off"), first.name())
            + IN_FILE);
  }

  static Gap open(String what, List<Service> services, String remedy) {
    return new Gap(what, Optional.of(remedy), services.stream().map(Service::name).toList());
  }

  private static String label(Service service, String item) {
    return ShellQuoting.quote(
        BackupPathsLabel.KEY + "=" + BackupPathsLabel.valueWith(service.spec(), item));
  }

  String describe() {
    return what + remedy.map(text -> "; " + text).orElse("");
  }
}
