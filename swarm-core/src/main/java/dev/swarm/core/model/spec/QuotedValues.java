package dev.swarm.core.model.spec;

import dev.swarm.core.base.text.TextSplitter;
import docker.swarmkit.v1.ContainerSpec;
import docker.swarmkit.v1.TaskSpec;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Masks a task's own values in the text that an engine or the task has written. Deploys and health
 * reports quote that text, and end up in CI logs. See also {@link HiddenValues}.
 */
public final class QuotedValues {
  /** Shorter values, such as {@code true} or a port, occur in most messages. */
  private static final int CHARS_MIN = 6;

  private QuotedValues() {}

  /** Replaces a variable's value with {@code ${NAME}}, and hides those of commands and mounts. */
  public static String mask(String text, TaskSpec task) {
    Map<String, String> masks = new HashMap<>();
    ContainerSpec container = task.getContainer();
    addArguments(container.getCommandList(), masks);
    addArguments(container.getArgsList(), masks);
    addArguments(container.getHealthcheck().getTestList(), masks);
    container.getMountsList().stream()
        .flatMap(
            mount -> mount.getVolumeOptions().getDriverConfig().getOptionsMap().values().stream())
        .filter(options -> options.contains("="))
        .forEach(options -> masks.put(options, HiddenValues.HIDDEN));
    List<String> variables = new ArrayList<>(container.getEnvList());
    HiddenValues.process(task.getGeneric().getPayload())
        .ifPresent(process -> {
          addArguments(process.getCommandList(), masks);
          variables.addAll(process.getEnvList());
        });
    for (LifecycleHook hook : LifecycleHooks.allIn(container)) {
      addArguments(hook.command(), masks);
      variables.addAll(hook.environment());
    }
    for (String entry : variables) {
      TextSplitter.Pair variable = TextSplitter.pair(entry);
      if (variable.hasValue()) {
        masks.put(variable.value(), "${" + variable.key() + "}");
      }
    }
    masks.keySet().removeIf(value -> value.length() < CHARS_MIN || !text.contains(value));
    if (masks.isEmpty()) {
      return text;
    }
    String longestFirst =
        masks.keySet().stream()
            .sorted(Comparator.comparingInt(String::length).reversed())
            .map(Pattern::quote)
            .collect(Collectors.joining("|"));
    return Pattern.compile(longestFirst)
        .matcher(text)
        .replaceAll(found -> Matcher.quoteReplacement(masks.getOrDefault(found.group(), "")));
  }

  /** Adds the options' values and whole command lines, but no program, subcommand or path. */
  private static void addArguments(List<String> words, Map<String, String> masks) {
    boolean followsOption = false;
    for (String word : words) {
      boolean isOption = word.startsWith("-");
      if (isOption && word.contains("=")) {
        masks.put(word.substring(word.indexOf('=') + 1), HiddenValues.HIDDEN);
      } else if (word.contains(" ") || (followsOption && !isOption && !word.startsWith("/"))) {
        masks.put(word, HiddenValues.HIDDEN);
      }
      followsOption = isOption && !word.contains("=");
    }
  }
}
