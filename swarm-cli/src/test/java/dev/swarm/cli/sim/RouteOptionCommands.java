package dev.swarm.cli.sim;

import dev.swarm.core.model.spec.RouteOption;

/** Generates the commands that set a site's route options. */
final class RouteOptionCommands {
  private static final String USERS =
      "ann:$2a$04$5aAgsBpmAlAhr3SMKzetfeLfZKKWwkJhILyR1LqPx6Wh4FPD0pWu6";

  private RouteOptionCommands() {}

  /** Returns the commands that follow the creation of {@code site}, or none. */
  static String update(Choices choose, String site) {
    if (choose.random().percent(50)) {
      return "";
    }
    if (choose.random().percent(30)) {
      return protectedPath(choose, site);
    }
    if (choose.has(Feature.SECRETS) && choose.random().percent(50)) {
      return """
      swarm secret create %1$s %2$s
      swarm service update --detach --secret-add=%1$s --label-add=%3$s=%1$s %1$s
      """
          .formatted(site, USERS, RouteOption.BASIC_AUTH.label());
    }
    String option =
        choose.of(
            "access-log=true",
            "allow=192.0.2.0/24",
            "allow=office",
            "compress=true",
            "cors-preflight=true",
            "forward-auth=" + site + ":9091/verify",
            "forward-auth=missing",
            "open=8080,www.test",
            "sticky=true",
            "header.X-Frame-Options=DENY",
            "protocol=h2c",
            "redirect=other.test",
            "strip-prefix=true");
    // With new tasks, the update waits for the proxy.
    return "swarm service update --detach --label-add=%s%s%s %s\n"
        .formatted(RouteOption.PREFIX, option, choose.of("", " --image=web:2"), site);
  }

  /** Gives a path of the site to a second service, protects it, and then tries to open it. */
  private static String protectedPath(Choices choose, String site) {
    return """
    swarm service create --detach --name=%1$s-admin --network=%1$s --domain=%1$s.test/admin web:1 serve
    swarm service update --detach --label-add=%2$s=192.0.2.0/24 %1$s-admin
    swarm service %3$s %1$s-admin
    """
        .formatted(
            site,
            RouteOption.ALLOW.label(),
            choose.of(
                "rm",
                "rollback",
                "rollback --keep-access",
                "rollback --widen-access",
                "update --detach --publish-add=8080:80"));
  }
}
