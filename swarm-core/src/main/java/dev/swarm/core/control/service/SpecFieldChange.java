package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.store.plan.Rejection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The requested and the stored value of a service spec field, so that an update validates only what
 * it changes.
 *
 * <p>A service that an earlier release accepted can therefore still be scaled and updated after a
 * validation rule is added. Pass each rule only the fields that it reads, so that unrelated changes
 * do not trigger it.
 *
 * @param stored empty when the service is being created
 */
record SpecFieldChange<T>(T requested, Optional<T> stored) {
  /**
   * Selects one field, or several that are validated together, from both the requested and the
   * stored value.
   */
  <F> SpecFieldChange<F> at(Function<T, F> field) {
    return new SpecFieldChange<>(field.apply(requested), stored.map(field));
  }

  /**
   * Returns a copy that skips validation of an unchanged value only if that value meets {@code
   * condition}.
   */
  SpecFieldChange<T> comparedOnlyIf(Predicate<T> condition) {
    return new SpecFieldChange<>(requested, stored.filter(condition));
  }

  /** Applies {@code rule} if the requested value differs from the stored one. */
  Optional<Rejection> check(Function<T, Optional<Rejection>> rule) {
    return stored.filter(requested::equals).isPresent() ? Checks.OK : rule.apply(requested);
  }

  <F> Optional<Rejection> check(Function<T, F> field, Function<F, Optional<Rejection>> rule) {
    return at(field).check(rule);
  }

  /**
   * Validates the list elements that the request adds, and skips those already in the stored spec.
   */
  <E> Optional<Rejection> checkEach(
      Function<T, List<E>> list, Function<E, Optional<Rejection>> rule) {
    Set<E> accepted = new HashSet<>(stored.map(list).orElse(List.of()));
    return Checks.each(
        list.apply(requested),
        element -> accepted.contains(element) ? Checks.OK : rule.apply(element));
  }
}
