package dev.swarm.cli.client.command.spec;

import static dev.swarm.cli.terminal.Flag.list;
import static dev.swarm.cli.terminal.Flag.toggle;
import static dev.swarm.cli.terminal.Flag.value;

import dev.swarm.cli.client.command.framework.DataPrompt;
import dev.swarm.cli.terminal.Flag;
import dev.swarm.core.model.spec.Defaults;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Declares the flags of {@code service create} and {@code service update}, including some that
 * Docker lacks.
 */
public final class ServiceFlags {
  private ServiceFlags() {}

  public static List<Flag> create() {
    List<Flag> flags = common();
    flags.addAll(
        List.of(
            list("config", "config", "Config to mount as a file (NAME or source=NAME,target=FILE)"),
            list(
                "constraint",
                "list",
                "Placement constraints (\"node.labels.zone==a\", \"node.engine.version>=28\")"),
            list("container-label", "list", "Container labels (\"key=value\")"),
            list("dns", "list", "Set custom DNS servers"),
            list("dns-option", "list", "Set DNS options"),
            list("dns-search", "list", "Set custom DNS search domains"),
            list(
                    "env",
                    "list",
                    "Set environment variables (\"NAME=value\", or \"NAME\" to copy it from the"
                        + " client's environment)")
                .withLetter('e'),
            list("env-file", "list", "File of environment variables, one per line"),
            list("generic-resource", "list", "Generic resources to reserve (\"gpu=2\")"),
            list("group", "list", "Set supplementary user groups for the container"),
            list("host", "list", "Set custom host-to-IP mappings (host:ip)"),
            list("label", "list", "Service labels (\"key=value\")").withLetter('l'),
            value(
                    "mode",
                    "string",
                    "Service mode (\"replicated\", \"global\", \"replicated-job\","
                        + " \"global-job\") (default \"replicated\")")
                .withChoices("replicated", "global", "replicated-job", "global-job"),
            list("mount", "mount", "Attach a filesystem mount (\"type=bind,source=/a,target=/b\")"),
            value("name", "string", "Service name").notEmpty(),
            list(
                "network",
                "network",
                "Network to attach the service to (\"name=NAME,alias=NAME,ip=ADDRESS\")"),
            list("placement-pref", "pref", "Placement preference (\"spread=node.labels.zone\")"),
            list("publish", "port", "Publish a port on the nodes (\"[127.0.0.1:]8080:80/tcp\")")
                .withLetter('p'),
            value(
                    "runtime",
                    "string",
                    "Runtime of the tasks (\"container\", \"process\") (default \"container\")")
                .withChoices("container", "process"),
            list(
                "secret",
                "secret",
                "Secret as a file (NAME or source=NAME,target=FILE) or variable"
                    + " (source=NAME,env=VAR)"),
            list(
                "sysctl",
                "list",
                "Kernel parameters of the containers (\"net.core.somaxconn=1024\")"),
            list("ulimit", "ulimit", "Ulimits of the container (\"nofile=1024:2048\")")));
    flags.addAll(SchedulingLabelFlags.create());
    return flags;
  }

  public static List<Flag> update() {
    List<Flag> flags = new ArrayList<>(common().stream().map(Flag::withoutDefault).toList());
    flags.addAll(
        List.of(
            value("args", "command", "Arguments of the image's command"),
            list("config-add", "config", "Add a config file to the service"),
            list("config-rm", "list", "Remove a config file from the service").notEmpty(),
            list("constraint-add", "list", "Add a placement constraint (\"node.labels.zone==a\")"),
            list("constraint-rm", "list", "Remove a placement constraint"),
            list("container-label-add", "list", "Add or update a container label"),
            list("container-label-rm", "list", "Remove a container label by its key"),
            list("dns-add", "list", "Add or update a custom DNS server"),
            list("dns-option-add", "list", "Add or update a DNS option"),
            list("dns-option-rm", "list", "Remove a DNS option"),
            list("dns-rm", "list", "Remove a custom DNS server"),
            list("dns-search-add", "list", "Add or update a custom DNS search domain"),
            list("dns-search-rm", "list", "Remove a DNS search domain"),
            list("env-add", "list", "Add or update an environment variable"),
            list("env-rm", "list", "Remove an environment variable"),
            toggle("force", "Replace all tasks even if no change requires it"),
            VolumeFlags.LEAVE,
            VolumeFlags.MOVE,
            list("generic-resource-add", "list", "Add a generic resource reservation (\"gpu=2\")"),
            list("generic-resource-rm", "list", "Remove a generic resource reservation (\"gpu\")"),
            list("group-add", "list", "Add a supplementary user group to the container"),
            list("group-rm", "list", "Remove a supplementary user group from the container"),
            list("host-add", "list", "Add a custom host-to-IP mapping (\"host:ip\")"),
            list("host-rm", "list", "Remove a custom host-to-IP mapping (\"host:ip\")"),
            value("image", "string", "Image to run, with its tag").notEmpty(),
            list("label-add", "list", "Add or update a service label"),
            list("label-rm", "list", "Remove a label by its key"),
            list("mount-add", "mount", "Add or update a mount (\"type=bind,source=/a,target=/b\")"),
            list("mount-rm", "list", "Remove a mount by its target path"),
            list("network-add", "network", "Attach the service to a network"),
            list("network-rm", "list", "Detach the service from a network").notEmpty(),
            list(
                "placement-pref-add",
                "pref",
                "Add a placement preference (\"spread=node.labels.zone\")"),
            list("placement-pref-rm", "pref", "Remove a placement preference"),
            list("publish-add", "port", "Publish a port (\"[127.0.0.1:]8080:80/tcp\")"),
            list("publish-rm", "port", "Remove a published port by its target port"),
            toggle("rollback", "Roll back to the previous specification"),
            list("secret-add", "secret", "Add a secret to the service"),
            list("secret-rm", "list", "Remove a secret from the service").notEmpty(),
            list("sysctl-add", "list", "Add or update a kernel parameter"),
            list("sysctl-rm", "list", "Remove a kernel parameter"),
            list("ulimit-add", "ulimit", "Add or update a ulimit (\"nofile=1024:2048\")"),
            list("ulimit-rm", "list", "Remove a limit (\"nofile\")")));
    flags.addAll(SchedulingLabelFlags.update());
    return flags;
  }

  private static List<Flag> common() {
    List<Flag> flags = new ArrayList<>(waitFlags());
    flags.add(DataPrompt.flag());
    flags.addAll(
        List.of(
            list("cap-add", "list", "Add Linux capabilities"),
            list("cap-drop", "list", "Drop Linux capabilities"),
            value(
                "credential-spec",
                "credential-spec",
                "Credential spec for managed service account (Windows only)"),
            value(
                    "endpoint-mode",
                    "string",
                    "Endpoint mode: a virtual IP or DNS round-robin (\"vip\", \"dnsrr\") (default"
                        + " \"vip\")")
                .withChoices("vip", "dnsrr"),
            value("entrypoint", "command", "Command to run instead of the image's ENTRYPOINT"),
            value("health-cmd", "string", "Command to run as the health check"),
            value("health-interval", "duration", "Time between health checks (default 30s)"),
            value(
                "health-retries",
                "number",
                "Consecutive failed checks that make a container unhealthy (default 3)"),
            value(
                "health-start-interval",
                "duration",
                "Time between health checks during the start period (default 5s)"),
            value(
                "health-start-period",
                "duration",
                "Startup period during which failed health checks do not count (default 0s)"),
            value("health-timeout", "duration", "Timeout of one health check (default 30s)"),
            value("hostname", "string", "Container hostname"),
            toggle("init", "Run an init process in each container"),
            value("isolation", "string", "Isolation of the containers (Windows only)"),
            value("limit-cpu", "cpus", "CPU limit per task (\"1.5\")"),
            value("limit-memory", "bytes", "Memory limit per task (\"512m\")"),
            value(
                "limit-pids",
                "number",
                "Maximum number of processes per task, 0 for unlimited (default 0)"),
            value("log-driver", "string", "Logging driver of the containers"),
            list("log-opt", "list", "Options of the logging driver"),
            value(
                "max-concurrent",
                "number",
                "Number of job tasks to run concurrently (default: the value of --replicas)"),
            value("memory-swap", "bytes", "Swap limit per task (\"512m\", -1 for unlimited)"),
            value(
                "memory-swappiness", "number", "Memory swappiness, 0 to 100 (-1 for the default)"),
            VolumeFlags.MULTIPLE_WRITERS,
            toggle("no-healthcheck", "Disable the image's HEALTHCHECK"),
            toggle(
                "no-resolve-image", "Do not ask the registry for the image's digest and platforms"),
            value(
                    "on-disconnect",
                    "string",
                    "Whether tasks keep running when their node cannot reach a manager (\"run\","
                        + " \"stop=30s\") (default \"run\")")
                .notEmpty(),
            value(
                "oom-score-adj",
                "number",
                "OOM score adjustment; the kernel kills higher scores first (-1000 to 1000)"),
            toggle("read-only", "Mount the container's root filesystem as read only"),
            MaintenanceFlags.REBALANCE_AFTER,
            MaintenanceFlags.SYSTEM,
            value("replicas", "number", "Number of tasks (default " + Defaults.REPLICAS + ")"),
            value(
                "replicas-max-per-node",
                "number",
                "Maximum number of tasks per node, 0 for unlimited (default 0)"),
            value(
                "reschedule-after",
                "duration",
                "How long to wait for a Down node to return before its tasks are rescheduled"
                    + " (\"10m\", \"never\", \"default\") (default with a local volume: the swarm's"
                    + " setting or never; never for the only writer of other storage; 30s for"
                    + " several writers, jobs and embedded tasks; else 0s)"),
            value("reserve-cpu", "cpus", "CPUs to reserve for a task (\"0.5\")"),
            value("reserve-memory", "bytes", "Memory to reserve for a task (\"256m\")"),
            value(
                    "restart-condition",
                    "string",
                    "When to restart a task that has exited (\"none\", \"on-failure\", \"any\")"
                        + " (default \"any\")")
                .withChoices("none", "on-failure", "any"),
            value(
                "restart-delay",
                "duration",
                "Delay before a task is restarted" + byDefault(Defaults.RESTART_DELAY)),
            value(
                "restart-max-attempts",
                "number",
                "Maximum number of restart attempts, 0 for unlimited (default 0)"),
            value(
                "restart-window",
                "duration",
                "Time window in which restart attempts are counted, 0s for unlimited (default 0s)"),
            value(
                "stop-grace-period",
                "duration",
                "Time a task has to stop before it is killed"
                    + byDefault(Defaults.STOP_GRACE_PERIOD)),
            value(
                "stop-signal",
                "string",
                "Signal that stops a task (default the image's, or SIGTERM)"),
            toggle("tty", "Give each container a terminal").withLetter('t'),
            value("user", "string", "User to run as (<name|uid>[:<group|gid>])").withLetter('u'),
            toggle("with-registry-auth", "Send this user's registry credentials to the nodes"),
            value("workdir", "string", "Working directory of the task").withLetter('w')));
    flags.addAll(SchedulingLabelFlags.common());
    flags.addAll(ScheduleFlags.all());
    flags.addAll(policy("update", "pause", "continue", "rollback"));
    flags.addAll(CanaryFlags.ALL);
    flags.addAll(policy("rollback", "pause", "continue"));
    return flags;
  }

  /** Returns {@code --detach} and {@code --quiet}, which control the wait for convergence. */
  public static List<Flag> waitFlags() {
    return List.of(
        toggle("detach", "Do not wait for the service to converge").withLetter('d'),
        toggle("quiet", "Wait without showing progress").withLetter('q'));
  }

  private static String byDefault(Duration duration) {
    return " (default " + duration.toSeconds() + "s)";
  }

  private static List<Flag> policy(String word, String... actions) {
    String a = word.equals("update") ? "an update" : "a rollback";
    return List.of(
        value(word + "-delay", "duration", "Delay between batches of tasks (default 0s)"),
        value(
                word + "-failure-action",
                "string",
                "What to do when "
                    + a
                    + " fails (\""
                    + String.join("\", \"", actions)
                    + "\") (default \"pause\")")
            .withChoices(actions),
        value(
            word + "-max-failure-ratio",
            "share",
            "Fraction of tasks that may fail during " + a + " (default 0)"),
        value(
            word + "-monitor",
            "duration",
            "Time to monitor each new task for failure" + byDefault(Defaults.UPDATE_MONITOR)),
        value(
                word + "-order",
                "string",
                "Order of operations when a task is replaced (\"start-first\", \"stop-first\"); a"
                    + " volume's writer stops first, unless --multiple-writers is set (default"
                    + " \"stop-first\")")
            .withChoices("start-first", "stop-first"),
        value(
            word + "-parallelism",
            "number",
            "Number of tasks to replace concurrently, 0 for all (default 1)"));
  }
}
