package dev.swarm.core;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type of the supported Java API: a type that the user documentation shows, or that the
 * signatures of such a type need. The mark covers the type's public and protected members and its
 * nested types, unless {@link Only} or {@link Excluded} narrows it. The generated protobuf messages
 * are supported too.
 *
 * <p>Later releases keep these members. A type that the documentation names also keeps its package.
 * Any other marked type may move to another package, and the changelog then says so.
 *
 * <p>An unmarked type is internal, even if it is public, and any release may change or remove it.
 * On a package, the annotation only includes the package's summary in the published Javadoc.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.PACKAGE})
@PublicApi
public @interface PublicApi {
  /** Limits a supported type to the methods with these names. Its other members are internal. */
  @Documented
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.TYPE)
  @interface Only {
    String[] value();
  }

  /** Marks an internal method of a supported type. */
  @Documented
  @Retention(RetentionPolicy.RUNTIME)
  @Target(ElementType.METHOD)
  @interface Excluded {}
}
