/**
 * Control API requests, each implemented as a pure decision or a query. Every object kind has a
 * subpackage; this package holds the shared validation.
 */
@NullMarked
package dev.swarm.core.control;

import org.jspecify.annotations.NullMarked;
