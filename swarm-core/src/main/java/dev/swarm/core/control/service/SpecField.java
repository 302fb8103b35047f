package dev.swarm.core.control.service;

import dev.swarm.core.control.Checks;
import dev.swarm.core.plan.Rejection;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * A part of a requested spec, paired with the same part of the stored spec.
 *
 * <p>A rule applies only to values that the request changes (validation ratcheting). A service that
 * an earlier release accepted can therefore still be scaled and updated after a rule is added.
 * Select the narrowest part that a rule reads.
 *
 * @param stored empty when the service is being created
 */
record SpecField<T>(T requested, Optional<T> stored) {
  /**
   * Narrows the requested and the stored value to one field, or to several that are validated
   * together.
   */
  <F> SpecField<F> at(Function<T, F> field) {
    return new SpecField<>(field.apply(requested), stored.map(field));
  }

  /**
   * Drops the stored value unless it meets {@code condition}, so that the requested value is
   * validated in full.
   */
  SpecField<T> comparedOnlyIf(Predicate<T> condition) {
    return new SpecField<>(requested, stored.filter(condition));
  }

  /** Applies {@code rule} if the requested value differs from the stored one. */
  Optional<Rejection> check(Function<T, Optional<Rejection>> rule) {
    return stored.filter(requested::equals).isPresent() ? Checks.OK : rule.apply(requested);
  }

  <F> Optional<Rejection> check(Function<T, F> field, Function<F, Optional<Rejection>> rule) {
    return at(field).check(rule);
  }

  /** Applies {@code rule} to the elements that the stored list does not contain. */
  <E> Optional<Rejection> checkEach(
      Function<T, List<E>> list, Function<E, Optional<Rejection>> rule) {
    Set<E> accepted = new HashSet<>(stored.map(list).orElse(List.of()));
    return Checks.each(
        list.apply(requested),
        element -> accepted.contains(element) ? Checks.OK : rule.apply(element));
  }
}
