package dev.swarm.core.model;

/**
 * An anonymous volume that a task of Docker's swarm mode has written. Docker Engine deletes such a
 * volume with the task's container when it stops.
 *
 * @param service the name of the task's service
 * @param container the ID of the task's container
 * @param image the ID of the container's image
 * @param target the volume's path in the container
 */
public record AnonymousData(
    String service,
    String container,
    String image,
    boolean running,
    String volume,
    String target) {}
