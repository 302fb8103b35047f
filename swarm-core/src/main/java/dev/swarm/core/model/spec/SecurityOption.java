package dev.swarm.core.model.spec;

import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A security option of a container, in the syntax of {@code docker run --security-opt}. */
public record SecurityOption(String key, String value) {
  /** The only option that cannot widen a task's privileges. */
  public static final SecurityOption NO_NEW_PRIVILEGES =
      new SecurityOption("no-new-privileges", "true");

  /** Unmasks the paths below /proc and /sys. The Engine API has separate fields for this option. */
  public static final SecurityOption UNMASKED_PATHS =
      new SecurityOption("systempaths", "unconfined");

  private static final Pattern FORM = Pattern.compile("([a-z-]+)(?:[=:](.+))?");
  private static final Pattern SWITCH = Pattern.compile("true|false");
  private static final Map<String, Pattern> VALUES =
      Map.of(
          "no-new-privileges", SWITCH,
          "writable-cgroups", SWITCH,
          "systempaths", Pattern.compile("unconfined"),
          "apparmor", Pattern.compile("[\\w./-]{1,255}"),
          "seccomp", Pattern.compile("unconfined|builtin|\\{[^;]*}"),
          "label", Pattern.compile("disable|(?:user|role|type|level|filetype):[\\w.:,-]{1,255}"));

  /** The options that loosen a container's confinement, or name the engine's default. */
  private static final Pattern UNRESTRICTING =
      Pattern.compile(
          "(?i)|[\\w-]+[=:] *(?:unconfined|disabled?|false)|writable-cgroups.*"
              + "|seccomp[=:]builtin|apparmor[=:]docker-default"
              + "|label[=:]type:(?:spc_t|container_runtime_t)");

  /** Whether an option, which need not be valid, may be stricter than the engine's default. */
  static boolean mayRestrict(String text) {
    return !UNRESTRICTING.matcher(text.strip()).matches();
  }

  /**
   * Parses {@code KEY=VALUE} or {@code KEY:VALUE}. A seccomp profile must be one line of JSON.
   *
   * @throws IllegalArgumentException for an unknown key or an invalid value
   */
  public static SecurityOption parse(String text) {
    Matcher form = FORM.matcher(text);
    if (form.matches()) {
      Pattern valid = VALUES.get(form.group(1));
      String value = form.group(2) != null ? form.group(2) : valid == SWITCH ? "true" : "";
      if (valid != null && valid.matcher(value).matches()) {
        return new SecurityOption(form.group(1), value);
      }
    }
    throw new IllegalArgumentException(
        "a security option must be no-new-privileges, apparmor=PROFILE, seccomp=unconfined,"
            + " seccomp=PROFILE, label=disable, label=type:TYPE (or user, role, level),"
            + " systempaths=unconfined or writable-cgroups");
  }

  /** Returns the option as the Engine API takes it. */
  public String text() {
    return key + "=" + value;
  }
}
