/**
 * Spring Boot's auto-configuration of a node. Spring is an optional dependency, so no other package
 * may use this one.
 */
@NullMarked
package dev.swarm.node.spring;

import org.jspecify.annotations.NullMarked;
