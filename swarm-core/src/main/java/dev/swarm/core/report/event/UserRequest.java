package dev.swarm.core.report.event;

import dev.swarm.core.store.Snapshot;
import dev.swarm.v1.HistoryEvent;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The API call that caused a change. No part has a secret or the value of a variable.
 *
 * @param method the gRPC method, such as {@code CreateUser}
 * @param object the name of the request's object; may be empty
 * @param details the fields that the request sets or changes
 * @param adminOnly whether only administrators may call the method
 */
public record UserRequest(
    String user, String method, String object, String details, boolean adminOnly) {
  /**
   * Clients make these calls during a deploy, which has events of its own, or to change nothing.
   */
  private static final Set<String> BOOKKEEPING =
      Set.of(
          "Deploy",
          "RecordRevision",
          "FinishRevision",
          "RemoveRevisions",
          "UpdateProject",
          "WithdrawConfirmation");

  /** The methods about a service whose names do not end in "Service". */
  private static final Set<String> ABOUT_SERVICES =
      Set.of("RunJob", "PauseUpdate", "ResumeUpdate", "SetStopTimeout");

  private static final Pattern WORD_START = Pattern.compile("(?<=.)(?=[A-Z])");

  /** Describes a request whose changes have no event of their own. */
  Optional<Occurrence> describe(Snapshot state) {
    if (BOOKKEEPING.contains(method)) {
      return Optional.empty();
    }

    String words = WORD_START.matcher(method).replaceAll(" ").toLowerCase(Locale.ROOT);
    String type = typeIn(words);
    HistoryEvent.Builder event =
        Occurrence.event(
            "request",
            object.isEmpty() ? "swarm" : type + "/" + object,
            details.isEmpty() ? words : words + " (" + details + ")");
    event
        .setStack(Occurrence.stackOf(event.getObject(), state))
        .setUser(user)
        .setAdminOnly(adminOnly);
    return Optional.of(Occurrence.of(event));
  }

  private String typeIn(String words) {
    if (ABOUT_SERVICES.contains(method)) {
      return "service";
    }
    return method.equals("CancelDeploy") ? "stack" : words.substring(words.lastIndexOf(' ') + 1);
  }
}
