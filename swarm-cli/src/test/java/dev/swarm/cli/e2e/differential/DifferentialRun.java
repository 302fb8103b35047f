package dev.swarm.cli.e2e.differential;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import dev.swarm.cli.e2e.differential.ProjectSite.Container;
import dev.swarm.cli.e2e.lab.CommandResult;
import dev.swarm.cli.e2e.lab.Poller;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Takes one seed's steps under both programs, and compares the containers after each step. */
final class DifferentialRun {
  static final int STEPS = 12;
  private static final Duration SETTLING = Duration.ofSeconds(90);
  private static final Pattern CONFLICT =
      Pattern.compile(": (\\./[^:]*) changed both here and in volume");

  private final Random random;
  private final GeneratedProject project;
  private final ProjectSite reference;
  private final ProjectSite swarm;
  private final List<String> history = new ArrayList<>();
  private Set<String> deployedMounts = Set.of();
  private int comparisons;
  private int serial;
  private boolean ended;

  /** A change to the local files of a project. */
  private interface Edit {
    void apply(Path directory) throws IOException;
  }

  DifferentialRun(long seed, ProjectSite reference, ProjectSite swarm) {
    random = new Random(new SplittableRandom(seed).nextLong());
    project = new GeneratedProject(random);
    this.reference = reference;
    this.swarm = swarm;
  }

  /** Returns the steps that were taken. */
  List<String> history() {
    return history;
  }

  /** Returns how many steps compared a container. */
  int run() throws IOException {
    boolean hasData = random.nextBoolean();
    for (ProjectSite site : List.of(reference, swarm)) {
      Path release =
          Files.createDirectories(site.directory().resolveSibling(site.name() + "-releases/1"));
      Files.createSymbolicLink(site.directory(), release);
      GeneratedProject.EDITABLE.forEach(file -> write(release.resolve(file), "first " + file));
      write(
          release.resolve("build/Dockerfile"),
          "FROM busybox\nCOPY version /built/\nCOPY version /uploads/\nVOLUME /uploads\n");
      write(release.resolve(".env"), "FROM_ENV_FILE='a $b # c'\n");
      write(release.resolve("more.env"), "MORE=\"x\\ty\" # comment\nEMPTY=\n");
      if (hasData) {
        Files.createDirectory(release.resolve("data"));
      }
    }
    try {
      up("first", _ -> {}, List.of());
      assertTrue(comparisons > 0, () -> "the first up compared no container" + scenario());
      int compared = 0;
      for (int step = 0; step < STEPS && !ended; step++) {
        int before = comparisons;
        step();
        compared += comparisons > before ? 1 : 0;
      }
      return compared;
    } finally {
      var _ = reference.compose(List.of("down", "-v", "-t0", "--remove-orphans"));
      var _ = swarm.compose(List.of("down", "-v", "-t0"));
    }
  }

  /** Writes in place, so that a mount of the single file shows the change. */
  private static void write(Path file, String text) {
    try {
      Files.createDirectories(file.resolveSibling(""));
      Files.writeString(file, text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void step() throws IOException {
    String service = project.any(project.services());
    switch (random.nextInt(20)) {
      case 0, 1, 2, 3 -> up(project.edit(), _ -> {}, List.of());
      case 4, 5, 6 -> editFile();
      case 7, 8, 9, 10, 11 -> writeInTask(service);
      case 12, 13 -> crash(service);
      case 14 -> beUnhealthy(service);
      case 15 -> {
        both(project.any(List.of(List.of("down", "-t0"), List.of("down", "-t0", "-v"))));
        up("again", _ -> {}, List.of());
      }
      case 16 ->
          up(
              "with flags",
              _ -> {},
              project.any(
                  List.of(
                      List.of("-V"),
                      List.of("--force-recreate"),
                      List.of("-V", service),
                      List.of("--no-deps", service))));
      case 17 -> {
        both(List.of("stop", "-t0", service));
        both(project.any(List.of(List.of("start"), List.of("restart", "-t0"))));
      }
      case 18 -> up("in the next release's directory", this::nextRelease, List.of());
      default -> upWithoutChange();
    }
  }

  private void nextRelease(Path link) throws IOException {
    Path old = link.toRealPath();
    Path next = Files.move(old, old.resolveSibling(old.getFileName() + "1"));
    Files.delete(link);
    Files.createSymbolicLink(link, next);
  }

  private void editFile() throws IOException {
    String file = project.any(GeneratedProject.EDITABLE);
    String text = project.oneIn(6) ? "" : "edit " + ++serial;
    // The other files are mounted by themselves, or keep their directories from being empty.
    boolean optional = file.matches("code/(run|lib|\\.|data).*|conf/d/.*");
    switch (optional ? random.nextInt(5) : 0) {
      case 0 -> up("write " + file, at -> write(at.resolve(file), "x" + text), List.of());
      case 1 -> up("delete " + file, at -> Files.deleteIfExists(at.resolve(file)), List.of());
      case 2 -> {
        boolean exists = Files.isRegularFile(swarm.directory().resolve(file));
        up(
            "chmod " + file,
            at -> {
              if (exists) {
                var _ = at.resolve(file).toFile().setExecutable(true, false);
              }
            },
            List.of());
      }
      case 3 ->
          up("add beside " + file, at -> write(at.resolve(file + "." + serial), text), List.of());
      default -> {
        String link = file + ".link" + ++serial;
        up(
            "link " + link,
            at -> Files.createSymbolicLink(at.resolve(link), Path.of("../elsewhere")),
            List.of());
      }
    }
  }

  private void writeInTask(String service) {
    String text = "task " + ++serial;
    String script =
        project.any(
            List.of(
                "for d in /data /code /sub /conf /named /cache /uploads /project"
                    + " /code/node_modules; do echo $1 >\"$d/by task\"; done",
                "for d in /data /named /cache /uploads; do [ -d $d ] && mkdir -p $d/a && echo $1"
                    + " >>$d/a/log; done",
                "for f in /app.db /code/main.py /sub/a /uploads/version; do [ -f $f ] && echo $1"
                    + " >>$f; done",
                "rm -f /code/.hidden /uploads/from-image '/named/by task'"));
    inBoth(service, script, text);
    compare("in " + service + ": " + script);
  }

  private void inBoth(String service, String script, String... arguments) {
    for (ProjectSite site : List.of(reference, swarm)) {
      var _ = site.first(service).map(container -> container.sh(script, arguments));
    }
  }

  private static Optional<String> boot(ProjectSite site, String service) {
    return site.first(service).map(container -> container.sh("cat /dev/shm/boot").out());
  }

  private void crash(String service) {
    for (ProjectSite site : List.of(reference, swarm)) {
      Optional<String> before = boot(site, service);
      var _ = site.first(service).map(container -> container.sh("touch /dev/shm/crash"));
      Poller.await(
          "the container has exited",
          SETTLING,
          () -> before.isEmpty() || !boot(site, service).equals(before));
    }
    compare("crash " + service);
  }

  private void beUnhealthy(String service) {
    Optional<String> before = boot(swarm, service);
    if (!project.keepsRunningWhileUnhealthy(service) || before.isEmpty()) {
      return;
    }
    inBoth(service, "touch /dev/shm/busy");
    Poller.await(
        "the task is unhealthy",
        SETTLING,
        () -> swarm.first(service).filter(each -> each.health().equals("(healthy)")).isEmpty());
    compare("unhealthy " + service);
    inBoth(service, "rm /dev/shm/busy");
    compare("healthy " + service);
    assertEquals(before, boot(swarm, service), this::scenario);
  }

  private void upWithoutChange() throws IOException {
    up("to start what has exited", _ -> {}, List.of());
    List<Container> before = swarm.containers();
    if (!ended) {
      up("without a change", _ -> {}, List.of());
      assertEquals(before, swarm.containers(), this::scenario);
    }
  }

  private void both(List<String> words) {
    reference.compose(words).ok();
    swarm.compose(words).ok();
    compare(String.join(" ", words));
  }

  private void up(String why, Edit edit, List<String> flags) throws IOException {
    history.add("up " + flags + ": " + why);
    edit.apply(swarm.directory());
    write(swarm.directory().resolve("compose.yaml"), project.text());
    List<String> before = swarm.observe();
    List<String> words =
        new ArrayList<>(
            List.of("up", "--remove-orphans", "--move-volumes", "--pull=never", "--timeout=3m"));
    words.addAll(flags);
    CommandResult result = swarm.compose(words);
    while (!result.succeeded()) {
      String error = result.err();
      assertEquals(
          before, swarm.observe(), () -> "a refusal changed something: " + error + scenario());
      Matcher conflict = CONFLICT.matcher(error);
      if (conflict.find() && !words.contains("--send=" + conflict.group(1))) {
        // Under Docker Compose, the local edit is the last write.
        Stream.of(conflict.group(1).split(", ", -1)).forEach(path -> words.add("--send=" + path));
        history.add("refused, then sent " + conflict.group(1));
      } else if (EarlyEnd.in(error).findAny().isPresent()) {
        break;
      } else {
        fail("up failed: " + result + scenario());
      }
      result = swarm.compose(words);
    }
    List<EarlyEnd> ends = EarlyEnd.in(result.err()).toList();
    if (!ends.isEmpty()) {
      history.add("ends: " + result.err().strip());
      for (EarlyEnd end : ends) {
        assertTrue(
            end.follows(deployedMounts, project.mounts()),
            () -> "no edit explains " + end + scenario());
      }
      ended = true;
      return;
    }
    deployedMounts = project.mounts();
    edit.apply(reference.directory());
    write(reference.directory().resolve("compose.yaml"), project.text());
    reference
        .compose(
            Stream.concat(
                    Stream.of("up", "-d", "--build", "--remove-orphans", "-t0"), flags.stream())
                .toList())
        .ok();
    compare("");
  }

  private void compare(String step) {
    if (!step.isEmpty()) {
      history.add(step);
    }
    long deadline = System.nanoTime() + SETTLING.toNanos();
    while (true) {
      List<String> expected = reference.observe();
      List<String> actual = swarm.observe();
      if (expected.equals(actual) && ProjectSite.isComplete(actual)) {
        comparisons += actual.isEmpty() ? 0 : 1;
        return;
      }
      if (System.nanoTime() > deadline) {
        fail(
            expected.equals(actual)
                ? "a container does not start or answer: " + actual + scenario()
                : "only under Docker Compose:%s%nonly under Swarm:%s%s"
                    .formatted(without(expected, actual), without(actual, expected), scenario()));
      }
      Poller.pause(Duration.ofSeconds(1));
    }
  }

  private static String without(List<String> facts, List<String> others) {
    return facts.stream()
        .filter(fact -> !others.contains(fact))
        .map(fact -> "\n  " + fact)
        .collect(Collectors.joining());
  }

  private String scenario() {
    return "\nsteps of "
        + swarm.name()
        + ":\n  "
        + String.join("\n  ", history)
        + "\nthe project: "
        + project.text().replaceAll("\\s+", " ");
  }
}
