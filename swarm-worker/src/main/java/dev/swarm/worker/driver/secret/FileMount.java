package dev.swarm.worker.driver.secret;

import java.nio.file.Path;

/**
 * A host file that is mounted into a task's container.
 *
 * @param target the absolute path inside the container
 */
public record FileMount(Path source, String target) {}
