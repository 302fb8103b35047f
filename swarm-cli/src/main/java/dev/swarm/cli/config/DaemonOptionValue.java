package dev.swarm.cli.config;

import java.util.List;

/**
 * The value of one daemon option, with its source.
 *
 * @param values one value, or any number for a list; empty if the option is unset or off
 * @param origin the source for messages, such as {@code /etc/swarm/daemon.yaml:3}
 */
public record DaemonOptionValue(List<String> values, String origin) {
  public static final String BUILT_IN = "built in";
  public static final String COMMAND_LINE = "command line";

  public DaemonOptionValue {
    values = List.copyOf(values);
  }
}
