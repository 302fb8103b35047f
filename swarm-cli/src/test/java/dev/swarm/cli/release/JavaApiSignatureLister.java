package dev.swarm.cli.release;

import static java.util.stream.Collectors.joining;

import dev.swarm.core.PublicApi;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.lang.reflect.GenericArrayType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists the public signatures of some root types and of every project type reachable from them.
 *
 * <p>Each line is a type name followed by one fact that a caller may rely on, so a compatible
 * change only adds lines. The exception is a line with {@link #REQUIRES}: it names a method that
 * users must implement, so adding one to a released type is a break. Generated protobuf classes are
 * covered by {@link ProtobufSignatureLister}.
 */
final class JavaApiSignatureLister {
  static final String REQUIRES = " requires ";

  private static final Pattern GENERATED = Pattern.compile("dev\\.swarm\\.(log\\.)?v1\\..*");

  private final SortedSet<String> lines = new TreeSet<>();
  private final Set<Class<?>> seen = new HashSet<>();
  private final Deque<Class<?>> pending = new ArrayDeque<>();

  private JavaApiSignatureLister() {}

  static SortedSet<String> of(Collection<Class<?>> roots) {
    JavaApiSignatureLister signatures = new JavaApiSignatureLister();
    roots.forEach(signatures::reach);
    while (!signatures.pending.isEmpty()) {
      signatures.describe(signatures.pending.remove());
    }
    return signatures.lines;
  }

  private void describe(Class<?> type) {
    add(type, "is " + kind(type) + variables(type.getTypeParameters()));
    PublicApi.Only only = type.getAnnotation(PublicApi.Only.class);
    if (only == null) {
      describeAllMembers(type);
    } else {
      describeMethods(type, List.of(only.value()));
    }
  }

  private void describeMethods(Class<?> type, List<String> names) {
    if (names.contains("close") && AutoCloseable.class.isAssignableFrom(type)) {
      add(type, "extends " + name(AutoCloseable.class));
    }
    methods(type)
        .filter(method -> names.contains(method.getName()))
        .forEach(method -> describe(type, method, false));
  }

  private void describeAllMembers(Class<?> type) {
    supertypes(type, type);
    Arrays.stream(type.getDeclaredClasses()).forEach(this::reach);
    if (type.isSealed()) {
      Arrays.stream(type.getPermittedSubclasses()).forEach(this::reach);
    }
    if (type.isRecord()) {
      // A record pattern names every component in order, so even an added one breaks it.
      add(
          type,
          Arrays.stream(type.getRecordComponents())
              .map(component -> component.getName() + ": " + name(component.getGenericType()))
              .collect(joining(", ", "has components (", ")")));
    }
    boolean extensible = isExtensible(type);
    if (extensible) {
      add(type, "is extensible");
    }
    if (!Modifier.isAbstract(type.getModifiers()) && type.getConstructors().length > 0) {
      add(type, "is instantiable");
    }
    for (Constructor<?> constructor : type.getDeclaredConstructors()) {
      if (isVisible(constructor)) {
        add(type, modifiers(constructor) + "new" + parameters(constructor));
      }
    }
    for (Field field : type.getDeclaredFields()) {
      if (isVisible(field)) {
        add(type, modifiers(field) + field.getName() + ": " + name(field.getGenericType()));
      }
    }
    methods(type).forEach(method -> describe(type, method, extensible));
  }

  private void describe(Class<?> type, Method method, boolean extensible) {
    String signature =
        method.getName() + parameters(method) + ": " + name(method.getGenericReturnType());
    add(type, modifiers(method) + signature);
    if (!extensible) {
      // A parameter of type List<? extends T> also accepts the List<T> of an earlier release.
      String accepted = parameters(method).replace("? extends ", "");
      add(type, modifiers(method) + signature.replace(parameters(method), accepted));
    }
    if (extensible && Modifier.isAbstract(method.getModifiers())) {
      lines.add(type.getName() + REQUIRES + signature);
    }
  }

  private static Stream<Method> methods(Class<?> type) {
    return Stream.concat(Arrays.stream(type.getMethods()), Arrays.stream(type.getDeclaredMethods()))
        .filter(JavaApiSignatureLister::isVisible)
        .filter(method -> isProjectType(method.getDeclaringClass()))
        .filter(method -> !List.of("equals", "hashCode", "toString").contains(method.getName()));
  }

  private void supertypes(Class<?> type, Class<?> below) {
    Stream.concat(
            Stream.ofNullable(below.getGenericSuperclass()),
            Arrays.stream(below.getGenericInterfaces()))
        .forEach(supertype -> {
          Class<?> raw =
              (Class<?>) (supertype instanceof ParameterizedType p ? p.getRawType() : supertype);
          if (raw != Object.class && Modifier.isPublic(raw.getModifiers())) {
            add(type, "extends " + name(supertype));
          }
          if (isProjectType(raw)) {
            supertypes(type, raw);
          }
        });
  }

  private String parameters(Executable executable) {
    String list =
        variables(executable.getTypeParameters())
            + "("
            + names(executable.getGenericParameterTypes())
            + ")";
    String exceptions = names(executable.getGenericExceptionTypes());
    return (executable.isVarArgs() ? list.replaceFirst("\\[]\\)$", "...)") : list)
        + (exceptions.isEmpty() ? "" : " throws " + exceptions);
  }

  private String variables(TypeVariable<?>[] variables) {
    return variables.length == 0
        ? ""
        : Arrays.stream(variables)
            .map(variable -> variable.getName() + " extends " + names(variable.getBounds()))
            .collect(joining(", ", "<", ">"));
  }

  private String names(Type[] types) {
    return Arrays.stream(types).map(this::name).collect(joining(", "));
  }

  /** Returns the name of a type, and queues the project types in it. */
  private String name(Type type) {
    reach(type);
    return type.getTypeName().replaceAll("\\bjava\\.(?:[a-z]+\\.)+", "");
  }

  private void reach(Type type) {
    switch (type) {
      case Class<?> array when array.isArray() -> reach(array.getComponentType());
      case Class<?> plain -> {
        if (isProjectType(plain) && Modifier.isPublic(plain.getModifiers()) && seen.add(plain)) {
          pending.add(plain);
        }
      }
      case ParameterizedType generic -> {
        reach(generic.getRawType());
        Arrays.stream(generic.getActualTypeArguments()).forEach(this::reach);
      }
      case GenericArrayType array -> reach(array.getGenericComponentType());
      case WildcardType wildcard -> {
        Arrays.stream(wildcard.getUpperBounds()).forEach(this::reach);
        Arrays.stream(wildcard.getLowerBounds()).forEach(this::reach);
      }
      default -> {} // The bounds of a type variable are reached where it is declared.
    }
  }

  private void add(Class<?> type, String fact) {
    lines.add(type.getName() + " " + fact);
  }

  private static boolean isProjectType(Class<?> type) {
    return type.getName().startsWith("dev.swarm.") && !GENERATED.matcher(type.getName()).matches();
  }

  private static boolean isVisible(Member member) {
    return !member.isSynthetic()
        && !((AnnotatedElement) member).isAnnotationPresent(PublicApi.Excluded.class)
        && (Modifier.isPublic(member.getModifiers())
            || Modifier.isProtected(member.getModifiers()));
  }

  private static boolean isExtensible(Class<?> type) {
    return !type.isSealed()
        && !Modifier.isFinal(type.getModifiers())
        && (type.isInterface()
            || Arrays.stream(type.getDeclaredConstructors())
                .anyMatch(JavaApiSignatureLister::isVisible));
  }

  private static String modifiers(Member member) {
    return (Modifier.isProtected(member.getModifiers()) ? "protected " : "")
        + (Modifier.isStatic(member.getModifiers()) ? "static " : "");
  }

  private static String kind(Class<?> type) {
    return type.isInterface() ? "interface" : "class";
  }
}
