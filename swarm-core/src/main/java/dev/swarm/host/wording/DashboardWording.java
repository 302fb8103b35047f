package dev.swarm.host.wording;

/**
 * Makes a message name a choice in the dashboard instead of a flag, or a complete command if the
 * dashboard has no such choice. {@link JavaWording} explains why messages arrive with flags.
 */
public final class DashboardWording {
  private static final WordingTable TABLE = new WordingTable("dashboard-wording.txt");

  private DashboardWording() {}

  /**
   * Rewords the answer to a request.
   *
   * @param target the arguments that select the request's object in a command, such as {@code
   *     --node w1 shop_data}
   */
  public static String of(String message, String target) {
    return UserText.around(
        message, words -> TABLE.replacePhrases(words, phrase -> phrase.replace("$target", target)));
  }
}
