package dev.swarm.worker.driver.process;

import dev.swarm.worker.engine.EngineException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/**
 * Builds the shell script that sets up a task's environment and executes its command. The shell
 * reads the script from standard input after dropping privileges, so no privileged process
 * interprets it and {@code ps} does not show it.
 */
final class LaunchScriptBuilder {
  /**
   * Variables that some shells treat as read-only or overwrite. They are set through {@code env},
   * so they are briefly visible on its command line.
   */
  private static final Pattern SHELL_RESERVED =
      Pattern.compile(
          "_|[EP]?[UGP]ID|BASH.*|COMP_.*|DIRSTACK|EPOCH.*|ERRNO|FUNCNAME|GROUPS|HISTCMD|KSH.*|LINENO"
              + "|OPTIND|PIPESTATUS|S?RANDOM|SECONDS|SHELLOPTS|SHLVL|USER_ID");

  static final int NO_ENTRY = 3;
  static final int NO_EXECUTABLE = 4;

  private LaunchScriptBuilder() {}

  /**
   * Returns the script as one compound command, so that a truncated script runs nothing.
   *
   * @param env the path of the {@code env} program
   * @param directory the working directory
   * @param environment the complete environment as {@code NAME=value}; the last duplicate wins
   */
  static String of(Path env, List<String> command, String directory, List<String> environment) {
    // env would mistake a program name that contains '=' for a variable.
    boolean byEnv = command.getFirst().indexOf('=') < 0;
    List<String> plain = new ArrayList<>();
    List<String> shellsOwn = new ArrayList<>();
    for (String variable : environment) {
      boolean special = byEnv && SHELL_RESERVED.matcher(name(variable)).matches();
      (special ? shellsOwn : plain).add(variable);
    }
    List<String> lines = new ArrayList<>();
    lines.add("{ cd " + quoted(directory) + " || exit 126");
    lines.add("umask 022");
    lines.add("unset OLDPWD SHLVL");
    lines.add(byEnv ? words(env, shellsOwn) : "set --");
    // Discard the warning that some shells print for a missing locale.
    lines.add("{ :");
    for (String variable : plain) {
      String value = variable.substring(name(variable).length() + 1);
      lines.add("export " + name(variable) + "=" + quoted(value));
    }
    lines.add("} 2>/dev/null");
    lines.add(
        "exec \"$@\" "
            + String.join(" ", command.stream().map(LaunchScriptBuilder::quoted).toList())
            + " </dev/null");
    lines.add("}");
    return String.join("\n", lines) + "\n";
  }

  /**
   * Returns shell code that sets {@code $@} to an {@code env} command, which passes variables that
   * the shell cannot export. {@code $@} is empty if none is needed.
   */
  private static String words(Path env, List<String> variables) {
    String set = "set -- " + quoted(env.toString()) + " -u SHLVL -u _";
    if (variables.isEmpty()) {
      return "if [ -n \"${BASH_VERSION-}\" ]; then " + set + "; else set --; fi";
    }
    return set
        + " "
        + String.join(" ", variables.stream().map(LaunchScriptBuilder::quoted).toList());
  }

  /**
   * Returns a script that exits with {@link #NO_ENTRY} if its user cannot enter {@code directory},
   * or with {@link #NO_EXECUTABLE} if its user cannot execute {@code executable}.
   */
  static String accessCheck(String directory, String executable) {
    return "{ cd %s || exit %d; [ -x %s ] || exit %d; exit 0; }\n"
        .formatted(quoted(directory), NO_ENTRY, quoted(executable), NO_EXECUTABLE);
  }

  /** Rejects a variable for a secret if its value would be on a command line. */
  static void requireHidden(String name) {
    if (SHELL_RESERVED.matcher(name).matches()) {
      throw new EngineException(
          "cannot set the variable %s from a secret: shells reserve that name, so other users could see the value; use another name"
              .formatted(name));
    }
  }

  private static String name(String variable) {
    return variable.substring(0, variable.indexOf('='));
  }

  private static String quoted(String text) {
    return "'" + text.replace("'", "'\\''") + "'";
  }
}
