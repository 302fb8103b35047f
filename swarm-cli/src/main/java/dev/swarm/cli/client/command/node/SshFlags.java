package dev.swarm.cli.client.command.node;

import dev.swarm.cli.client.command.flag.ParsedFlags;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.base.text.InvalidValueException;

/** The flags that say how to connect to the nodes' hosts. */
public final class SshFlags {
  public static final Flag IDENTITY =
      Flag.value("identity", "file", "Private key file for SSH").notEmpty();
  public static final Flag HOST =
      Flag.value("ssh-host", "string", "Connect to each node's \"address\" or \"hostname\"")
          .withChoices("address", "hostname")
          .withDefault("\"address\"");
  public static final Flag PORT = Flag.value("ssh-port", "port", "Port for SSH");
  public static final Flag USER = Flag.value("ssh-user", "string", "User for SSH").notEmpty();

  private static final int PORT_MAX = 65_535;

  private SshFlags() {}

  static boolean hasAny(ParsedFlags flags) {
    return flags.hasAny("identity", "ssh-host", "ssh-port", "ssh-user");
  }

  public static SshOptions read(ParsedFlags flags) {
    return new SshOptions(
        flags.value("ssh-user", SshFlags::user).orElse(""),
        flags.value("ssh-port", SshFlags::port),
        flags.text("identity"),
        flags.text("ssh-host").equals("hostname"));
  }

  private static String user(String text) {
    if (!text.matches("\\w[\\w.@-]*")) {
      throw new InvalidValueException("a user name", text);
    }
    return text;
  }

  private static int port(String text) {
    if (!text.matches("[1-9]\\d{0,4}") || Integer.parseInt(text) > PORT_MAX) {
      throw new InvalidValueException("a port from 1 to " + PORT_MAX, text);
    }
    return Integer.parseInt(text);
  }
}
