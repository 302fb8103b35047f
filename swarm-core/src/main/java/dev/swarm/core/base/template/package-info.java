/**
 * The subset of Go templates that swarm mode uses in output formats, and in a container's hostname,
 * environment, mounts, secrets and configs. Values are strings, {@link java.lang.Long}, {@link
 * java.math.BigDecimal}, booleans, lists, maps with string keys and {@link
 * dev.swarm.core.base.template.Nothing}.
 */
@NullMarked
package dev.swarm.core.base.template;

import org.jspecify.annotations.NullMarked;
