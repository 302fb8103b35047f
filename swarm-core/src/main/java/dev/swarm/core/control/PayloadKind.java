package dev.swarm.core.control;

import dev.swarm.core.model.Payload;
import dev.swarm.core.plan.Rejection;
import dev.swarm.core.store.Change;
import dev.swarm.core.store.Snapshot;
import dev.swarm.core.store.Table;
import dev.swarm.core.store.TakenNames;
import docker.swarmkit.v1.ServiceSpec;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Function;

/**
 * The functions that specialize the shared request handling for either secrets or configs.
 *
 * @param noun the kind's name in messages
 * @param data validates the data and its source
 * @param table selects the objects in a snapshot
 * @param names selects their name index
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
