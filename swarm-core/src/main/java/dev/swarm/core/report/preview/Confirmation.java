package dev.swarm.core.report.preview;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.swarm.core.Sha256;
import dev.swarm.core.control.Refuse;
import dev.swarm.core.model.spec.SpecDigest;
import dev.swarm.core.store.plan.Rejection;
import dev.swarm.core.store.plan.Rejection.RejectedException;
import dev.swarm.v1.Effect;
import dev.swarm.v1.Preview;
import dev.swarm.v1.ServiceOutcome;
import docker.swarmkit.v1.ServiceSpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * What a user has seen in a preview. The real request carries it, and is refused if its preview now
 * has a consequence that the user has not seen. A confirmation grants nothing, so it is not signed.
 *
 * @param requestId equal for all attempts of the confirmed request
 * @param shown a digest of each consequence, or one digest of all if there are too many
 */
public record Confirmation(String requestId, List<String> shown) {
  /** How the error begins if a request would now do more than its preview showed. */
  public static final String OUTDATED = "the preview is out of date, so nothing was done";

  /** Keeps the text below 4 KiB, which fits into an HTTP header. */
  private static final int DIGESTS_MAX = 400;

  private static final int DIGEST_BYTES = 6;
  private static final Pattern REQUEST_ID = Pattern.compile("[\\w-]{8,64}");
  private static final Pattern DIGEST = Pattern.compile("[\\w-]{8}");

  /** Only the text of these effects says which backup, which data or how many managers. */
  private static final Set<Effect.Kind> DEFINED_BY_TEXT =
      Set.of(Effect.Kind.DATA_REPLACED, Effect.Kind.DATA_LOST, Effect.Kind.MANAGERS_CHANGE);

  /** Something that a user must have seen before the request may cause it. */
  private record Consequence(String digest, String text) {}

  public static Confirmation of(String requestId, Preview preview) {
    List<String> digests = digests(consequences(preview));
    return new Confirmation(
        requestId, digests.size() > DIGESTS_MAX ? List.of(digest(digests)) : digests);
  }

  /** Reads the result of {@link #text}. */
  public static Confirmation parse(String text) throws RejectedException {
    List<String> parts = List.of(text.split("\\.", DIGESTS_MAX + 1));
    List<String> shown = parts.subList(1, parts.size());
    if (!REQUEST_ID.matcher(parts.getFirst()).matches()
        || !shown.stream().allMatch(DIGEST.asMatchPredicate())) {
      throw new RejectedException(
          Refuse.invalid("the confirmation is malformed: send it as the preview returned it"));
    }
    return new Confirmation(parts.getFirst(), shown);
  }

  public String text() {
    return shown.isEmpty() ? requestId : requestId + "." + String.join(".", shown);
  }

  /** Returns the rejection of a request whose preview is now {@code current}, if it has one. */
  public Optional<Rejection> refusal(Preview current) {
    List<Consequence> consequences = consequences(current);
    if (shown.contains(digest(digests(consequences)))) {
      return Optional.empty();
    }
    return consequences.stream()
        .filter(consequence -> !shown.contains(consequence.digest()))
        .findFirst()
        .map(unseen -> Refuse.precondition(OUTDATED + ". It would now say: " + unseen.text()));
  }

  private static List<Consequence> consequences(Preview preview) {
    List<Consequence> all = new ArrayList<>();
    for (Effect effect : preview.getEffectsList()) {
      // A task that starts takes nothing away, on whichever node.
      if (effect.getHarmful() || effect.getKind() != Effect.Kind.TASK_STARTS) {
        all.add(consequence(effect));
      }
    }
    if (preview.getUnlistedEffects() > 0) {
      String more = "and %d more effects".formatted(preview.getUnlistedEffects());
      all.add(new Consequence(digest(List.of(more)), more));
    }
    if (!preview.getIncompleteReason().isEmpty()) {
      all.add(new Consequence(digest(List.of("incomplete")), preview.getIncompleteReason()));
    }
    preview.getServicesList().forEach(outcome -> all.add(consequence(outcome)));
    for (String warning : preview.getWarningsList()) {
      // A warning may quote an error with a port or a time.
      String withoutNumbers = warning.replaceAll("\\b\\d+", "0");
      all.add(new Consequence(digest(List.of(withoutNumbers)), warning));
    }
    return all;
  }

  private static Consequence consequence(Effect effect) {
    List<String> parts =
        List.of(
            String.valueOf(effect.getKindValue()),
            String.valueOf(effect.getHarmful()),
            effect.getSubject(),
            effect.getFromNode(),
            effect.getToNode(),
            DEFINED_BY_TEXT.contains(effect.getKind()) ? effect.getText() : "");
    return new Consequence(digest(parts), effect.getText());
  }

  private static Consequence consequence(ServiceOutcome outcome) {
    ServiceSpec spec = outcome.getService().getSpec();
    List<String> parts =
        List.of(
            String.valueOf(outcome.getActionValue()),
            digest(outcome.getBefore().getSpec()),
            digest(spec));
    return new Consequence(
        digest(parts), "service %s changes".formatted(spec.getAnnotations().getName()));
  }

  private static List<String> digests(List<Consequence> consequences) {
    return consequences.stream().map(Consequence::digest).distinct().sorted().toList();
  }

  /** Omits the registry's password, because a digest would let a user test guesses. */
  private static String digest(ServiceSpec spec) {
    ServiceSpec.Builder visible = spec.toBuilder();
    if (spec.getTask().hasContainer()) {
      visible.getTaskBuilder().getContainerBuilder().clearPullOptions();
    }
    return shortened(SpecDigest.of(visible.build()).toByteArray());
  }

  private static String digest(List<String> parts) {
    return shortened(Sha256.of(String.join("\0", parts).getBytes(UTF_8)));
  }

  private static String shortened(byte[] hash) {
    return Base64.getUrlEncoder().encodeToString(Arrays.copyOf(hash, DIGEST_BYTES));
  }
}
