package dev.swarm.compose.file;

import dev.swarm.compose.ComposeError;
import dev.swarm.compose.yaml.ComposeDialect;
import dev.swarm.compose.yaml.ComposeWarnings;
import dev.swarm.compose.yaml.SourcePosition;
import dev.swarm.compose.yaml.VariableInterpolator;
import dev.swarm.compose.yaml.YamlReader;
import dev.swarm.compose.yaml.YamlReader.Document;
import dev.swarm.compose.yaml.YamlValue;
import dev.swarm.compose.yaml.YamlValue.Mapping;
import dev.swarm.compose.yaml.YamlValue.Scalar;
import dev.swarm.compose.yaml.YamlValue.Sequence;
import dev.swarm.core.base.io.Reason;
import dev.swarm.core.base.text.ProcessText;
import dev.swarm.core.base.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * Reads, validates and merges Compose files. For a project, also follows {@code include} and {@code
 * extends}.
 *
 * @param folder the base of relative paths
 */
public record ComposeLoader(
    ComposeLoader.Shared shared, Path folder, Map<String, String> variables) {
  static final List<String> SECTIONS =
      List.of("services", "networks", "volumes", "secrets", "configs");

  private static final int FILE_BYTES_MAX = InputFiles.BYTES_MAX;
  private static final int LOADED_BYTES_MAX = 2 * FILE_BYTES_MAX;
  private static final int DEPTH_MAX = 32;
  private static final int READS_MAX = 2_000;

  /** The state that the loaders of included and extended files share. */
  public static final class Shared {
    final ComposeDialect dialect;
    public final InputFiles inputs;
    public final ComposeWarnings warnings = new ComposeWarnings();

    /** The relative bind sources as they were written, by their absolute paths. */
    public final Map<String, String> relativeBinds = new HashMap<>();

    /** The files that variables were read from. */
    public final Set<Path> envFiles = new TreeSet<>();

    /** A stack's uses of the variables that only its {@code .env} sets. */
    final List<UnreadDotEnv.Use> unreadVariables = new ArrayList<>();

    /** The flags of {@code ProjectReader.rebuild}, if it was called. */
    public Optional<List<String>> rebuild = Optional.empty();

    private final InputStream in;
    private final boolean interpolate;
    private final Map<String, String> texts = new HashMap<>();
    private final Map<List<Object>, Document> documents = new HashMap<>();
    private final Map<String, Map<String, String>> variablesByFile = new HashMap<>();
    private final Set<String> loading = new HashSet<>();
    private long bytesLoaded;
    private int reads;

    public Shared(ComposeDialect dialect, InputFiles inputs, InputStream in, boolean interpolate) {
      this.inputs = inputs;
      this.dialect = dialect;
      this.in = in;
      this.interpolate = interpolate;
    }
  }

  /** Returns the variables of the file that a value is in. An included project has its own. */
  public Map<String, String> variablesAt(SourcePosition position) {
    return shared.variablesByFile.getOrDefault(position.file(), variables);
  }

  public Mapping load(List<String> files) throws IOException {
    return load(files, 0);
  }

  private Mapping load(List<String> files, int depth) throws IOException {
    Optional<Mapping> merged = Optional.empty();
    for (String file : files) {
      Document document = read(file);
      shared.loading.add(file);
      shared.bytesLoaded += shared.texts.getOrDefault(file, "").length();
      Mapping tree = isProject() ? expand(document, depth) : document.tree();
      shared.loading.remove(file);
      merged = Optional.of(merged.map(base -> merge(base, "", document, tree)).orElse(tree));
    }
    Mapping all = merged.orElseThrow();
    return isProject() ? ComposePathResolver.each(all, "services", this::withBuildContext) : all;
  }

  /** Returns the last {@code name:} of the files, which other values can refer to. */
  public Optional<String> declaredName(List<String> files) throws IOException {
    for (String file : files.reversed()) {
      for (Document document : parse(file).reversed()) {
        Mapping only = document.tree().retain("name"::equals);
        Optional<String> name =
            ProjectSchema.FILE
                .read(
                    VariableInterpolator.ofProject(variables, shared.warnings).mapping(only),
                    shared.warnings)
                .text("name")
                .filter(text -> !text.isEmpty());
        if (name.isPresent()) {
          return name;
        }
      }
    }
    return Optional.empty();
  }

  private boolean isProject() {
    return shared.dialect == ComposeDialect.PROJECT;
  }

  private Mapping merge(Mapping base, String prefix, Document document, Mapping over) {
    return new ComposeFileMerger(shared.dialect)
        .merge(ComposeFileMerger.without(base, prefix, document.replaced()), over);
  }

  private List<Document> parse(String file) throws IOException {
    boolean stdin = file.equals(ComposeProject.STDIN);
    String name = stdin ? "stdin" : file;
    String text = shared.texts.get(file);
    if (text == null) {
      text =
          stdin
              ? TextDecoder.read(shared.inputs.open(shared.in), name, FILE_BYTES_MAX)
              : shared.inputs.text(Path.of(file), FILE_BYTES_MAX);
      shared.texts.put(file, text);
    }
    return YamlReader.read(name, text, shared.warnings, shared.dialect);
  }

  private Document read(String file) throws IOException {
    List<Object> key = List.of(file, folder, variables);
    Document document = shared.documents.get(key);
    if (document == null) {
      document = readAgain(file);
      shared.documents.put(key, document);
      shared.variablesByFile.putIfAbsent(file, variables);
    }
    return document;
  }

  /** A file's later documents override its earlier ones, as later files do. */
  private Document readAgain(String file) throws IOException {
    List<Document> documents = parse(file);
    Mapping tree = validate(documents.getFirst().tree());
    Set<String> replaced = new HashSet<>(documents.getFirst().replaced());
    for (Document next : documents.subList(1, documents.size())) {
      tree = merge(tree, "", next, validate(next.tree()));
      replaced.addAll(next.replaced());
    }
    return new Document(tree, replaced);
  }

  private Mapping validate(Mapping raw) {
    ComposePathResolver paths = new ComposePathResolver(folder, variables);
    Mapping tree =
        ComposePathResolver.each(
            isProject() ? readProject(raw, paths) : readStack(raw), "services", paths::binds);
    for (String section : List.of("secrets", "configs")) {
      tree =
          ComposePathResolver.each(
              tree,
              section,
              object -> isProject() ? paths.absolute(object, "file") : paths.file(object));
    }
    return tree;
  }

  private Mapping readStack(Mapping raw) {
    StackDifferences differences = new StackDifferences(folder, variables, shared);
    VariableInterpolator interpolator =
        new VariableInterpolator(variables, ComposeDialect.STACK, differences);
    Mapping tree = validateStack(shared.interpolate ? interpolator.mapping(raw) : raw);
    tree.child("services")
        .children()
        .forEach(service -> differences.check(service, folder, variables));
    return ComposePathResolver.each(
        tree.with("services", tree.child("services")),
        "services",
        new ComposeEnvFileResolver(folder, variables, shared)::resolve);
  }

  /** An empty variable often makes a port or a volume invalid, so an error names that cause too. */
  private Mapping validateStack(Mapping interpolated) {
    try {
      return ComposeFileSchema.FILE.read(interpolated, shared.warnings);
    } catch (ComposeError e) {
      throw shared.unreadVariables.isEmpty()
          ? e
          : new ComposeError(e.getMessage() + "\n" + UnreadDotEnv.refusal(shared.unreadVariables));
    }
  }

  private Mapping readProject(Mapping raw, ComposePathResolver paths) {
    Mapping tree =
        ProjectSchema.FILE.read(
            VariableInterpolator.ofProject(variables, shared.warnings).mapping(raw),
            shared.warnings);
    return ComposePathResolver.each(
        tree,
        "services",
        service -> {
          service
              .mappings("volumes")
              .forEach(mount ->
                  ComposePathResolver.relativeBind(mount)
                      .ifPresent(
                          source -> shared.relativeBinds.put(paths.path(source), source.text())));
          Mapping result = inherit(paths.inputs(service), "environment");
          return result.has("build")
              ? result.edit("build", build -> inherit(build, "args"))
              : result;
        });
  }

  /**
   * Fills in the entries of the mapping at {@code key} that have no value, such as {@code DEBUG} in
   * {@code environment}, from the project's variables.
   */
  private Mapping inherit(Mapping parent, String key) {
    Mapping values = parent.child(key);
    for (String name : values.names()) {
      String value = values.has(name) ? null : ProcessText.variable(variables, name);
      if (value != null) {
        values = values.with(name, value);
      }
    }
    return parent.has(key) ? parent.with(key, values) : parent;
  }

  private Mapping withBuildContext(Mapping service) {
    return service.has("build") && !service.child("build").has("context")
        ? service.edit("build", build -> build.with("context", folder.toString()))
        : service;
  }

  private Mapping expand(Document document, int depth) {
    Mapping included = Mapping.empty(document.tree().position());
    for (Mapping entry : document.tree().mappings("include")) {
      included =
          new ComposeFileMerger(shared.dialect)
              .merge(include(entry, depth).retain(SECTIONS::contains), included);
    }
    Document whole =
        new Document(
            merge(included, "", document, document.tree().without("include")), document.replaced());
    return whole
        .tree()
        .with(
            "services",
            ComposePathResolver.named(
                whole.tree().child("services"), (name, service) -> extended(whole, name, depth)));
  }

  private Mapping include(Mapping entry, int depth) {
    checkDepth(entry, depth);
    List<String> files = entry.items("path").stream().map(each -> path(each).toString()).toList();
    if (files.isEmpty()) {
      throw entry.position().error("\"path:\" is missing: name the file to include");
    }
    if (files.stream().anyMatch(shared.loading::contains)
        || shared.bytesLoaded > LOADED_BYTES_MAX) {
      throw tooOften(entry);
    }
    Path base =
        entry
            .get("project_directory")
            .map(this::path)
            .orElse(ComposeProject.folder(files.getFirst()));
    try {
      List<Path> envFiles = entry.items("env_file").stream().map(this::path).toList();
      return new ComposeLoader(
              shared, base, DotEnvReader.environment(envFiles, base, variables, shared))
          .load(files, depth + 1);
    } catch (IOException e) {
      throw entry.position().error(Reason.of(e));
    }
  }

  private Mapping extended(Document document, String name, int depth) {
    Mapping service = document.tree().child("services").child(name);
    if (!service.has("extends")) {
      return service;
    }
    Mapping reference = service.child("extends");
    checkDepth(reference, depth);
    ComposeLoader loader = this;
    Document source = document;
    if (reference.has("file")) {
      String file = path(reference.get("file").orElseThrow()).toString();
      loader = new ComposeLoader(shared, ComposeProject.folder(file), variables);
      try {
        source = loader.read(file);
      } catch (IOException e) {
        throw reference.at("file").error(Reason.of(e));
      }
    }
    String base = reference.text("service").orElse("");
    if (!source.tree().child("services").has(base)) {
      throw reference
          .position()
          .error(
              "%s has no service \"%s\"; name one of its services in \"service:\""
                  .formatted(source.tree().position().file(), base));
    }
    Mapping merged =
        merge(
            loader.extended(source, base, depth + 1),
            "services." + name + ".",
            document,
            service.without("extends"));
    shared.bytesLoaded += weight(merged);
    if (shared.bytesLoaded > LOADED_BYTES_MAX) {
      throw tooOften(reference);
    }
    return new Mapping(service.position(), merged.entries(), merged.keys());
  }

  /** Estimates a value's size as text. */
  private static long weight(YamlValue value) {
    if (value instanceof Scalar scalar) {
      return scalar.text().length() + 10L;
    }
    return (value instanceof Mapping mapping
            ? mapping.entries().values()
            : ((Sequence) value).items())
        .stream().mapToLong(ComposeLoader::weight).sum();
  }

  private void checkDepth(Mapping reference, int depth) {
    if (depth > DEPTH_MAX || ++shared.reads > READS_MAX) {
      throw tooOften(reference);
    }
  }

  private static ComposeError tooOften(Mapping reference) {
    return reference
        .position()
        .error(
            "\"include\" or \"extends\" forms a cycle, or is used too often; remove this"
                + " reference");
  }

  private Path path(YamlValue value) {
    if (((Scalar) value).text().matches("(\\w+://|git@).*")) {
      throw value
          .position()
          .error("remote files are not supported; download the file, and give its path");
    }
    return ComposePathResolver.resolve(folder, (Scalar) value).normalize();
  }
}
