/**
 * Interfaces for reconcilers and request handlers, and their results: plans, commands and
 * rejections.
 */
@NullMarked
package dev.swarm.core.store.plan;

import org.jspecify.annotations.NullMarked;
