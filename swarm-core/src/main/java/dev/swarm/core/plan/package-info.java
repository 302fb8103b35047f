/**
 * Interfaces for reconcilers and request handlers, and their results: plans, commands and
 * rejections.
 */
@NullMarked
package dev.swarm.core.plan;

import org.jspecify.annotations.NullMarked;
