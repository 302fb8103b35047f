package dev.swarm.core;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type of the supported Java API. A program that uses the type's public members and nested
 * types keeps working with every later release. The generated protobuf messages are supported too.
 *
 * <p>Any other type is internal, even if it is public so that another package can use it. On a
 * package, the annotation only includes the package's summary in the published Javadoc.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.PACKAGE})
@PublicApi
public @interface PublicApi {
  /** Marks a member of a supported type that only the daemon may call. */
  @Documented
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.METHOD)
  @interface Excluded {}
}
