package dev.swarm.core.report.event;

import dev.swarm.core.auth.permission.ResponseFilter;
import dev.swarm.core.model.Service;
import dev.swarm.core.model.spec.SpecDifferences;
import dev.swarm.core.placement.job.JobRuns;
import dev.swarm.core.store.Delta;
import dev.swarm.v1.HistoryEvent;
import dev.swarm.v1.JobRun;
import dev.swarm.v1.ScheduleStatus;
import docker.swarmkit.v1.ServiceSpec;
import docker.swarmkit.v1.UpdateStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Describes the changes of a service, its rolling updates and its scheduled runs. */
final class ServiceEvents {
  /** An entry in another form, such as {@code NAME: value}, can have a value before its "=". */
  private static final Pattern VARIABLE = Pattern.compile("([A-Za-z_][\\w.]*)=");

  private ServiceEvents() {}

  static void describe(Delta.Changed<Service> changed, Consumer<HistoryEvent.Builder> events) {
    Service service = changed.latest();
    if (changed.after().isEmpty()) {
      events.accept(event("service-removed", service, ""));
      return;
    }
    if (changed.before().isEmpty()) {
      String image = service.spec().getTask().getContainer().getImage();
      events.accept(
          event(
              "service-created",
              service,
              image.isEmpty() ? "" : ResponseFilter.text("image " + image)));
      return;
    }

    Service before = changed.before().get();
    UpdateStatus status = service.updateStatus().orElse(UpdateStatus.getDefaultInstance());
    if (before.updateStatus().filter(old -> old.getState() == status.getState()).isEmpty()) {
      updateKind(status.getState())
          .ifPresent(kind ->
              events.accept(event(kind, service, ResponseFilter.text(status.getMessage()))));
    }
    if (!before.spec().equals(service.spec())) {
      List<String> differences = differences(before.spec(), service.spec());
      if (!differences.isEmpty()) {
        events.accept(event("service-updated", service, String.join(", ", differences)));
      }
    }
  }

  private static Optional<String> updateKind(UpdateStatus.UpdateState state) {
    return switch (state) {
      case PAUSED, COMPLETED -> Optional.of("update-" + Occurrence.word(state));
      case ROLLBACK_STARTED, ROLLBACK_PAUSED, ROLLBACK_COMPLETED ->
          Optional.of(Occurrence.word(state));
      case UNKNOWN, UPDATING, UNRECOGNIZED -> Optional.empty();
    };
  }

  private static List<String> differences(ServiceSpec before, ServiceSpec after) {
    List<String> found = new ArrayList<>(SpecDifferences.of(before, after));
    found.replaceAll(field -> field.equals("env") ? changedVariables(before, after) : field);
    if (before.getTask().getForceUpdate() != after.getTask().getForceUpdate()) {
      found.add("forced restart");
    }
    return found;
  }

  private static String changedVariables(ServiceSpec before, ServiceSpec after) {
    Set<String> old = Set.copyOf(before.getTask().getContainer().getEnvList());
    Set<String> now = Set.copyOf(after.getTask().getContainer().getEnvList());
    Set<String> names = new TreeSet<>();
    for (String entry : Stream.concat(old.stream(), now.stream()).toList()) {
      Matcher variable = VARIABLE.matcher(entry);
      if (old.contains(entry) != now.contains(entry) && variable.lookingAt()) {
        names.add(variable.group(1));
      }
    }
    return ("env " + String.join(" ", names)).strip();
  }

  static List<Occurrence> endedRuns(Delta.Changed<Service> changed) {
    Map<Long, JobRun> known = new HashMap<>();
    runs(changed.before()).forEach(run -> known.put(run.getNumber(), run));

    List<Occurrence> found = new ArrayList<>();
    for (JobRun run : runs(changed.after())) {
      JobRun old = known.getOrDefault(run.getNumber(), JobRun.getDefaultInstance());
      if (JobRuns.isActive(run) || (!JobRuns.isActive(old) && old.getTimes() == run.getTimes())) {
        continue;
      }
      String reason =
          run.getMessage().isEmpty() ? "" : ": " + ResponseFilter.text(run.getMessage());
      String kind = "job-" + Occurrence.word(run.getState());
      HistoryEvent event =
          event(kind, changed.latest(), "run " + run.getNumber() + reason)
              .setCount(Math.max(1, run.getTimes() - old.getTimes()))
              .build();
      found.add(new Occurrence(event, "", run.getState() != JobRun.State.FAILED));
    }
    return found;
  }

  private static List<JobRun> runs(Optional<Service> service) {
    return service.flatMap(JobRuns::of).map(ScheduleStatus::getRunsList).orElse(List.of());
  }

  private static HistoryEvent.Builder event(String kind, Service service, String message) {
    return Occurrence.event(kind, "service", service.spec().getAnnotations(), message);
  }
}
