package dev.swarm.core.report.alert;

import dev.swarm.core.control.Checks;
import dev.swarm.core.control.NameRules;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.AlertReceiver;
import dev.swarm.core.model.Meta;
import dev.swarm.core.model.spec.Durations;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.StoredKinds;
import dev.swarm.core.store.plan.Decision;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Verdict;
import dev.swarm.v1.AlertOutbox;
import dev.swarm.v1.ReceiverInfo;
import dev.swarm.v1.ReceiverList;
import dev.swarm.v1.ReceiverSpec;
import dev.swarm.v1.SilenceRequest;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** Adds, lists, silences and removes alert receivers. No reply or error contains a whole URL. */
public final class AlertControl {
  static final int RECEIVERS_MAX = 10;
  private static final int URL_CHARS_MAX = 2000;
  private static final int PORT_MAX = 65_535;
  private static final Duration DURATION_MAX = Duration.ofDays(30);
  private static final String KIND = "alert receiver";

  private AlertControl() {}

  public static Decision<ReceiverInfo> add(ReceiverSpec spec) {
    Optional<Rejection> wrong =
        NameRules.fileName("receiver", spec.getName())
            .or(() ->
                Checks.refuseIf(
                    !isWebUrl(spec.getUrl()),
                    "the URL of an alert receiver must be like https://HOST/PATH or"
                        + " http://HOST/PATH, with at most "
                        + URL_CHARS_MAX
                        + " characters"))
            .or(() ->
                Checks.refuseIf(
                    spec.getFormat() == ReceiverSpec.Format.UNRECOGNIZED,
                    "the format of the alert receiver is unknown"))
            .or(() ->
                Checks.refuseIf(
                    spec.hasAfter() && spec.getFormat() == ReceiverSpec.Format.HEARTBEAT,
                    "a heartbeat receiver gets no alerts, so it cannot have a delay"))
            .or(() -> checkDuration(spec.getAfter(), "the delay of alerts"));
    return Refuse.unless(wrong, () -> (draft, context) -> add(spec, draft, context.now()));
  }

  private static Verdict<ReceiverInfo> add(ReceiverSpec spec, Snapshot draft, Instant now) {
    AlertReceiver known = draft.table(StoredKinds.ALERT_RECEIVERS).get(spec.getName());
    if (known != null) {
      return known.info().getSpec().equals(spec)
          ? Verdict.accept(List.of(), snapshot -> shown(known, now))
          : Verdict.reject(
              Refuse.exists(known + " already exists: remove it first, or choose another name"));
    }
    if (receivers(draft).size() >= RECEIVERS_MAX) {
      return Verdict.reject(
          Refuse.precondition(
              "the swarm already has the maximum of %d alert receivers: remove one with 'swarm alert rm'"
                  .formatted(RECEIVERS_MAX)));
    }
    var added = new AlertReceiver(Meta.NONE, ReceiverInfo.newBuilder().setSpec(spec).build());
    return Verdict.accept(
        List.of(new Change.Put<>(StoredKinds.ALERT_RECEIVERS, added)),
        snapshot -> shown(added, now));
  }

  private static boolean isWebUrl(String text) {
    try {
      URI url = new URI(text);
      return text.length() <= URL_CHARS_MAX
          && (text.startsWith("http://") || text.startsWith("https://"))
          && url.getHost() != null
          && url.getPort() <= PORT_MAX;
    } catch (URISyntaxException e) {
      return false;
    }
  }

  private static Optional<Rejection> checkDuration(
      com.google.protobuf.Duration value, String what) {
    return Checks.duration(value, what)
        .or(() ->
            Checks.refuseIf(
                Durations.toJava(value).compareTo(DURATION_MAX) > 0,
                what + " must be at most " + DURATION_MAX.toDays() + " days"));
  }

  public static Decision<ReceiverInfo> remove(String name) {
    return (draft, context) -> {
      AlertReceiver known = draft.table(StoredKinds.ALERT_RECEIVERS).get(name);
      return known == null
          ? Verdict.reject(notFound(name))
          : Verdict.accept(
              List.of(new Change.Remove(StoredKinds.ALERT_RECEIVERS, name)),
              snapshot -> shown(known, context.now()));
    };
  }

  /** Heartbeats continue, because their absence would raise an alarm. */
  public static Decision<ReceiverList> silence(SilenceRequest request) {
    return Refuse.unless(
        checkDuration(request.getLength(), "the length of a silence"),
        () -> (draft, context) -> silence(request, draft, context.now()));
  }

  private static Verdict<ReceiverList> silence(
      SilenceRequest request, Snapshot draft, Instant now) {
    String name = request.getName();
    Duration length = Durations.toJava(request.getLength());
    var until = Durations.toWire(length.isZero() ? Instant.EPOCH : now.plus(length));
    List<Change> changes =
        receivers(draft).stream()
            .filter(one -> !one.isHeartbeat() && (name.isEmpty() || one.id().equals(name)))
            .map(one -> put(one, one.info().toBuilder().setSilencedUntil(until)))
            .toList();
    return changes.isEmpty()
        ? Verdict.reject(
            Refuse.missing(
                "cannot silence alerts: no receiver %sgets alerts; see 'swarm alert ls'"
                    .formatted(name.isEmpty() ? "" : "named " + name + " ")))
        : Verdict.accept(changes, after -> list(after, now));
  }

  /** Replaces an outbox, unless the outbox or its receiver has been replaced meanwhile. */
  public static Decision<AlertOutbox> store(
      ReceiverSpec spec, AlertOutbox before, AlertOutbox after) {
    return (draft, context) -> {
      AlertReceiver known = draft.table(StoredKinds.ALERT_RECEIVERS).get(spec.getName());
      return known != null
              && known.info().getSpec().equals(spec)
              && known.info().getOutbox().equals(before)
          ? Verdict.accept(
              List.of(put(known, known.info().toBuilder().setOutbox(after))), snapshot -> after)
          : Verdict.reject(Rejection.stale());
    };
  }

  private static Change put(AlertReceiver receiver, ReceiverInfo.Builder info) {
    return new Change.Put<>(
        StoredKinds.ALERT_RECEIVERS, new AlertReceiver(receiver.meta(), info.build()));
  }

  public static Rejection notFound(String name) {
    return Refuse.notFound(KIND, name);
  }

  /** Returns the receivers, sorted by name. */
  public static List<AlertReceiver> receivers(Snapshot state) {
    return state.table(StoredKinds.ALERT_RECEIVERS).stream()
        .sorted(Comparator.comparing(AlertReceiver::id))
        .toList();
  }

  public static ReceiverList list(Snapshot state, Instant now) {
    return ReceiverList.newBuilder()
        .addAllReceivers(receivers(state).stream().map(one -> shown(one, now)).toList())
        .build();
  }

  /** Describes a receiver without the secret parts of its URL. */
  public static ReceiverInfo shown(AlertReceiver receiver, Instant now) {
    ReceiverInfo.Builder info = receiver.info().toBuilder();
    URI url = URI.create(info.getSpec().getUrl());
    info.getSpecBuilder()
        .setUrl(
            url.getScheme()
                + "://"
                + url.getHost()
                + (url.getPort() < 0 ? "" : ":" + url.getPort()));
    return (receiver.isSilenced(now) ? info : info.clearSilencedUntil()).build();
  }
}
