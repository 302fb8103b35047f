package dev.swarm.cli.e2e.cost;

import dev.swarm.cli.client.command.CommandDispatcher;
import dev.swarm.cli.client.command.framework.CommandContext;
import dev.swarm.cli.e2e.cost.CostTable.Row;
import dev.swarm.cli.e2e.lab.BackupStore;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.ExternalCommands;
import dev.swarm.cli.e2e.lab.Host;
import dev.swarm.cli.e2e.lab.Poller;
import dev.swarm.cli.e2e.lab.SwarmDriver;
import dev.swarm.cli.e2e.lab.TestEnvironment;
import dev.swarm.cli.terminal.Sleeper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One product's swarm of a manager and a worker, which runs the steps of {@link CostTable}.
 *
 * @param size the number of unrelated objects of each kind
 * @param repository an address for the swarm's backups
 */
record Site(Product product, int size, Host manager, Host worker, String repository) {
  private static final Pattern SUBSTITUTION = Pattern.compile("\\$\\(([^()]*)\\)");
  private static final AtomicInteger COUNTER = new AtomicInteger();

  static Site create(TestEnvironment lab, Product product, int size, String repository) {
    String name = product.name().toLowerCase(Locale.ROOT) + size;
    return new Site(
        product, size, host(lab, name, "manager"), host(lab, name, "worker"), repository);
  }

  /** Returns a host whose hostname is its role, so that one command line fits every site. */
  private static Host host(TestEnvironment lab, String site, String role) {
    Host host = lab.host(site + "-" + role);
    host.run("hostname", role).ok();
    return host;
  }

  Path directory() {
    return manager.disk().resolve("files");
  }

  CpuClock daemons() {
    return new CpuClock(
        Stream.of(manager, worker).flatMap(host -> product.daemons(host).stream()).toList());
  }

  void write(String file, String text) {
    try {
      Files.writeString(Files.createDirectories(directory()).resolve(file), text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Replaces the placeholders, and each {@code $(STEP)} with the step's output. */
  String expand(String text) {
    String expanded =
        text.replace("{dir}", directory().toString())
            .replace("{manager}", manager.address())
            .replace("{worker}", worker.address())
            .replace("{repository}", repository)
            .replace("{daemon}", product.url(manager))
            .replace("{engine}", manager.engine().url())
            .replace("{n}", Integer.toString(COUNTER.incrementAndGet()));
    return SUBSTITUTION
        .matcher(expanded)
        .replaceAll(step -> Matcher.quoteReplacement(attempt(step.group(1)).line()));
  }

  List<String> words(Row row) {
    return List.of(expand(row.line()).split(" +", -1));
  }

  /** Runs steps that are not measured. Each must succeed. */
  void run(List<String> steps) {
    for (String step : steps) {
      if (step.startsWith("retry ")) {
        String retried = step.substring("retry ".length());
        Poller.await(
            step,
            SwarmDriver.LIMIT,
            () -> {
              attempt(expand(retried)).ok();
              return true;
            });
      } else {
        attempt(expand(step)).ok();
      }
    }
  }

  private CommandResult attempt(String step) {
    List<String> words = List.of(step.split(" +", -1));
    Host host = words.getFirst().equals("worker") ? worker : manager;
    words = words.subList(host.equals(worker) ? 1 : 0, words.size());
    if (words.getFirst().equals("sh")) {
      return host.run("sh", "-c", String.join(" ", words.subList(1, words.size())));
    }
    // These commands can start the docker CLI, which needs the host's environment.
    boolean needsProcess = words.getFirst().matches("compose|image");
    return product == Product.DOCKER || needsProcess
        ? process(host, List.of(), words)
        : inThisJvm(host, words);
  }

  /** Runs the product's client on a host, as the arguments of {@code wrapper}. */
  CommandResult process(Host host, List<String> wrapper, List<String> words) {
    List<String> line = new ArrayList<>(List.of("env", "-C", directory().toString()));
    line.addAll(wrapper);
    line.addAll(product.commandLine(words));
    return ExternalCommands.run(
        host.inside(line), environment(host), SwarmDriver.LIMIT.multipliedBy(2));
  }

  /** Saves the client's start, which would take most of the benchmark's time. */
  private CommandResult inThisJvm(Host host, List<String> words) {
    var out = new ByteArrayOutputStream();
    var err = new ByteArrayOutputStream();
    int code =
        CommandDispatcher.run(
            words,
            product.url(host),
            new CommandContext.ClientEnvironment(
                new PrintStream(out, true, StandardCharsets.UTF_8),
                new PrintStream(err, true, StandardCharsets.UTF_8),
                InputStream.nullInputStream(),
                environment(host),
                InstantSource.system(),
                Sleeper.real(),
                false));
    return new CommandResult(
        String.join(" ", words),
        code,
        out.toString(StandardCharsets.UTF_8),
        err.toString(StandardCharsets.UTF_8));
  }

  private Map<String, String> environment(Host host) {
    Map<String, String> environment = new HashMap<>(BackupStore.s3Keys());
    environment.put("HOME", directory().toString());
    environment.put("XDG_CONFIG_HOME", directory().toString());
    environment.put("SWARM_HOST", product.url(host));
    environment.put("DOCKER_HOST", host.engine().url());
    return environment;
  }

  @Override
  public String toString() {
    return manager.name();
  }
}
