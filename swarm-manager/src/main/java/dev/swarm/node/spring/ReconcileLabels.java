package dev.swarm.node.spring;

import dev.swarm.core.PublicApi;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Limits a Spring bean that is a reconciler to the objects that have all of these labels. */
@PublicApi
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
public @interface ReconcileLabels {
  /** Each label as {@code key=value}, or as {@code key} for any value. */
  String[] value();
}
