package dev.swarm.cli.client.render;

import dev.swarm.core.api.DataPathEncryption;
import dev.swarm.core.install.setup.FormerMember;
import dev.swarm.core.install.setup.SetupPlan;
import dev.swarm.core.model.spec.HostData;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Formats the plan of {@code swarm setup}. */
public final class SetupPlanFormatter {
  private SetupPlanFormatter() {}

  public static String refusal(List<String> reasons) {
    return "cannot set up the hosts; nothing was changed:\n- " + String.join("\n- ", reasons);
  }

  public static String render(String name, SetupPlan plan) {
    StringBuilder text = new StringBuilder("\n");
    text.append(
        plan.pool()
            .map(pool ->
                "Create the swarm %s, with the address pool %s:\n".formatted(name, pool.prefix()))
            .orElse("Extend the existing swarm " + name + ":\n"));
    for (SetupPlan.Step step : plan.steps()) {
      text.append(
          "  %s (%s): %s\n".formatted(step.host().name(), step.host().hostname(), changes(step)));
    }
    for (FormerMember former : plan.formerMembers()) {
      text.append(
          "  %s: %s; %s\n"
              .formatted(
                  describe(former),
                  former.node().isManager() ? "demote, but keep as a worker" : "keep",
                  volumes(former)));
    }
    return text
        + (plan.encryption().equals(Optional.of(DataPathEncryption.ON))
            ? "Overlay traffic is encrypted. Firewalls must allow TCP 2377, UDP 4789 and IP"
                + " protocol 50 (ESP) between the nodes.\n\n"
            : "Firewalls must allow TCP 2377 and UDP 4789 between the nodes.\n\n");
  }

  /** Returns the warning about a node that only the user may remove. */
  public static String remainder(FormerMember former) {
    return "WARNING: the %s is still in the swarm; %s. Run 'swarm health' now for the steps that restore its data and remove it: a task starts with empty volumes when its wait for that node ends."
        .formatted(describe(former), volumes(former));
  }

  private static String describe(FormerMember former) {
    return "former node %s (%s) of %s"
        .formatted(former.node().id(), former.node().hostname(), former.host());
  }

  private static String volumes(FormerMember former) {
    List<String> volumes = former.node().lastHost().volumes();
    return volumes.isEmpty()
        ? "no volume or saved host path of it is known"
        : volumes.stream().map(HostData::describe).collect(Collectors.joining(", ", "it had ", ""));
  }

  private static String changes(SetupPlan.Step step) {
    List<String> changes = new ArrayList<>();
    if (!step.packages().isEmpty()) {
      changes.add("apt install " + String.join(" ", step.packages()));
    }
    if (step.startsDaemon()) {
      changes.add(
          step.install()
              .map(archive -> "install Swarm " + archive.version() + " for " + archive.cpu())
              .orElse("start Swarm"));
    }
    String role = step.manager() ? "manager" : "worker";
    String at = step.address().isEmpty() ? "" : " at " + step.address();
    changes.add(
        switch (step.action()) {
          case INIT -> "become the first manager" + at;
          case JOIN -> "join as a " + role + at;
          case PROMOTE -> "promote to manager";
          case NONE -> "already a " + role;
        });
    return String.join(", ", changes);
  }
}
