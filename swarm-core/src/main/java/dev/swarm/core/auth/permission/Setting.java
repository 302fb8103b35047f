package dev.swarm.core.auth.permission;

import dev.swarm.core.auth.DomainGrants;
import dev.swarm.core.auth.Grant;
import dev.swarm.core.auth.Principal;
import dev.swarm.core.base.text.Printable;
import dev.swarm.core.model.spec.LabelScope;
import dev.swarm.core.net.HostPort;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A setting that a deployer may not use without a grant.
 *
 * @param key the Compose key
 * @param field the field or label in the API
 * @param value empty if it could be secret
 * @param grant the kind of grant that allows the setting, if any does
 * @param reason may be empty
 * @param isMistake whether the setting has no effect, so that a grant would not help
 */
record Setting(
    String key,
    String field,
    String value,
    Optional<Grant> grant,
    String reason,
    boolean isMistake) {
  /** The Compose keys of the fields that are denied with any value. */
  private static final Map<String, String> KEYS =
      Map.of(
          "task.container.isolation", "isolation",
          "task.container.privileges.credential_spec", "credential_spec",
          "task.container.configs.runtime", "credential_spec",
          "task.container.mounts.bind_options", "volumes.bind",
          "task.container.mounts.tmpfs_options.options", "tmpfs",
          "task.resources.reservations.generic", "generic_resources",
          "ipam.configs", "networks.ipam");

  Setting(String key, String field, String value, Optional<Grant> grant, String reason) {
    this(key, field, value, grant, reason, false);
  }

  /** Describes a reserved label on an object of the kind {@code scope}. */
  static Setting ofLabel(LabelScope scope, String key, String field, String label) {
    Setting setting = of(key, field, label);
    return scope
        .correction(label)
        .map(remedy -> new Setting(key, field, label, setting.grant(), remedy, true))
        .orElse(setting);
  }

  static Setting of(String key, String field, String value) {
    return new Setting(
        key,
        field,
        value,
        Optional.of(Grant.SETTING).filter(grant -> Grant.SETTING_KEYS.contains(key)),
        "");
  }

  static Setting ofField(String field) {
    boolean isSecurityOption = field.matches("task\\.container\\.privileges\\.\\w+");
    return of(KEYS.getOrDefault(field, isSecurityOption ? "security_opt" : field), field, "");
  }

  /** Describes the use of an object that is not the deployer's. */
  static Setting ofObject(Grant kind, String field, String name, String reason) {
    return new Setting(kind.noun() + "s", field, name, Optional.of(kind), reason);
  }

  static Setting neverGranted(String key, String field, String value, String reason) {
    return new Setting(key, field, value, Optional.empty(), reason);
  }

  boolean isGrantedTo(Principal user) {
    List<String> granted = grant.map(user::granted).orElse(List.of());
    if (key.equals("domains") && grant.isPresent() && DomainGrants.coverParentOf(user, value)) {
      return true;
    }
    return granted.contains(grantText()) || (!isObject() && granted.contains(key));
  }

  private boolean isObject() {
    return grant.filter(kind -> kind != Grant.SETTING).isPresent();
  }

  private String grantText() {
    return isObject() ? value : assignment();
  }

  private String assignment() {
    return value.isEmpty() ? key : key + "=" + value;
  }

  /** Says why a label has no effect in {@code object}, and what to write instead. */
  String correct(String object) {
    return Printable.of(
        "the label %s has no effect under \"%s\" of %s: %s"
            .formatted(HostPort.excerpt(value), key, object, reason));
  }

  /** Names the setting in {@code object}, with the reason and the remedy. */
  String explain(String object, Principal user) {
    return assignment()
        + (key.equals(field) ? "" : " (" + field + ")")
        + " in "
        + object
        + (reason.isEmpty() ? "" : ": " + reason)
        + grant
            .map(kind ->
                "; an administrator can grant it with 'swarm user update %s --%s-add %s'"
                    .formatted(user.name(), kind.noun(), grantText()))
            .orElse("");
  }
}
