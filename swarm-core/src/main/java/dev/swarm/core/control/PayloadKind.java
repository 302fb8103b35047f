package dev.swarm.core.control;

import dev.swarm.core.model.Payload;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TakenNames;
import dev.swarm.core.store.plan.Rejection;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * Describes how to validate, look up, store and remove either Docker secrets or Docker configs, so
 * that {@link PayloadControl} can handle both.
 *
 * @param noun "secret" or "config", for messages
 * @param data validates the data and its source
 * @param table returns all secrets or all configs in a cluster state
 * @param names returns the names that they use
 * @param put builds the change that stores an object
 * @param remove builds the change that removes an ID
 * @param uses whether a service uses the object with an ID
 */
public record PayloadKind<T extends Payload<T>>(
    String noun,
    Function<T, Optional<Rejection>> data,
    Function<Snapshot, Table<String, T>> table,
    Function<Snapshot, TakenNames> names,
    Function<T, Change> put,
    Function<String, Change> remove,
    BiPredicate<ServiceSpec, String> uses) {}
