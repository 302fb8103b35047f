package dev.swarm.core.loop.whatif;

import dev.swarm.core.model.spec.HostData;
import dev.swarm.v1.Effect;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/** Creates effects, and puts them in the order in which a user should read them. */
public final class Effects {
  /** Limits the size of a response. */
  static final int LISTED_MAX = 1_000;

  /** Tasks come last, because a limited list must not lose a site or a volume to their number. */
  private static final Comparator<Effect> MOST_SERIOUS_FIRST =
      Comparator.comparing((Effect effect) -> !effect.getHarmful())
          .thenComparing(Effects::isAboutTask);

  private Effects() {}

  /** Returns an effect that is harmful if its kind usually is. */
  public static Effect of(Effect.Kind kind, String subject, String from, String to, String text) {
    return Effect.newBuilder()
        .setKind(kind)
        .setSubject(subject)
        .setFromNode(from)
        .setToNode(to)
        .setText(text)
        .setHarmful(isHarmful(kind))
        .build();
  }

  /** Returns the deletion of a copy that is not known to be outdated. */
  public static Effect deletion(String volume, String node) {
    String text =
        "volume %s on %s is deleted, with data that no other copy may have".formatted(volume, node);
    return of(Effect.Kind.DATA_LOST, volume, node, "", text);
  }

  /** Returns the end of a wait for the data of a volume or a host path. */
  public static Effect givenUp(String name, String node) {
    String text = "the data that %s had on %s is given up".formatted(HostData.describe(name), node);
    return of(Effect.Kind.DATA_LOST, name, node, "", text);
  }

  static Effect harmfulIf(boolean harmful, Effect effect) {
    return effect.toBuilder().setHarmful(harmful).build();
  }

  static List<Effect> sorted(Collection<Effect> effects) {
    return effects.stream().distinct().sorted(MOST_SERIOUS_FIRST).toList();
  }

  private static boolean isHarmful(Effect.Kind kind) {
    return switch (kind) {
      case TASK_STARTS, TASK_RESTARTS, TASK_MOVES, DATA_MOVES, DATA_STAYS -> false;
      case TASK_STAYS, TASK_WAITS, TASK_STOPS, SITE_OFFLINE, MANAGERS_CHANGE, IMAGE_MISSING -> true;
      case DATA_LEFT_BEHIND, DATA_REPLACED, DATA_LOST, KIND_UNSPECIFIED, UNRECOGNIZED -> true;
    };
  }

  private static boolean isAboutTask(Effect effect) {
    return effect.getKind().name().startsWith("TASK_")
        || effect.getKind() == Effect.Kind.IMAGE_MISSING;
  }
}
