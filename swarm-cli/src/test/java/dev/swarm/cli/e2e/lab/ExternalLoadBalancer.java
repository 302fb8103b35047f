package dev.swarm.cli.e2e.lab;

import com.fasterxml.jackson.databind.JsonNode;
import com.github.dockerjava.transport.DockerHttpClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * An external load balancer built on the Engine API, with HTTP load running through it. After each
 * task event it lists the service's tasks whose desired and actual states are both running, and
 * sends requests to those.
 */
public final class ExternalLoadBalancer implements AutoCloseable {
  private final DockerApi api;
  private final String service;
  private final HttpLoadController httpLoadController;
  private final DockerHttpClient.Response events;
  private final Map<String, String> addresses = new TreeMap<>();
  private final Thread follower;
  private int fewest = Integer.MAX_VALUE;

  /**
   * The responses since the previous measurement: a count per page, and the lowest backend count.
   */
  public record ResponseCounts(Map<String, Integer> pages, int fewestServers) {}

  /**
   * @param manager the host whose API reports the tasks
   * @param clients the host that sends the requests
   */
  public ExternalLoadBalancer(Host manager, Host clients, String service) throws IOException {
    this.service = service;
    api = new DockerApi(manager.daemon().url());
    httpLoadController = new HttpLoadController(clients);
    events =
        api.open(
            "/events?"
                + DockerApi.filters(
                    "{\"type\":[\"task\"],\"label\":[\"service.name=" + service + "\"]}"));
    follower = Thread.ofPlatform().daemon().name("balancer").start(this::follow);
  }

  private void follow() {
    try (BufferedReader lines =
        new BufferedReader(new InputStreamReader(events.getBody(), StandardCharsets.UTF_8))) {
      do {
        refreshBackends();
      } while (awaitChange(lines));
    } catch (IOException e) {
      // The stream was closed because the test has ended.
    }
  }

  /** Waits for an event and drains those behind it, so that a burst causes only one refresh. */
  private static boolean awaitChange(BufferedReader lines) throws IOException {
    String line = lines.readLine();
    while (line != null && lines.ready()) {
      line = lines.readLine();
    }
    return line != null;
  }

  private synchronized void refreshBackends() throws IOException {
    JsonNode tasks =
        api.get(
            "/tasks?"
                + DockerApi.filters(
                    "{\"service\":[\"" + service + "\"],\"desired-state\":[\"running\"]}"));
    List<String> servers = new ArrayList<>();
    for (JsonNode task : tasks) {
      if (task.at("/Status/State").textValue().equals("running")) {
        int port = task.at("/Status/PortStatus/Ports/0/PublishedPort").intValue();
        servers.add(address(task.path("NodeID").textValue()) + ":" + port);
      }
    }
    fewest = Math.min(fewest, servers.size());
    httpLoadController.to(servers);
  }

  private String address(String node) throws IOException {
    String known = addresses.get(node);
    if (known == null) {
      known = api.get("/nodes/" + node).at("/Status/Addr").textValue();
      addresses.put(node, known);
    }
    return known;
  }

  /** Returns the responses since the previous call, and asserts that no request failed. */
  public ResponseCounts served() throws IOException {
    int fewestServers;
    synchronized (this) {
      fewestServers = fewest;
      fewest = Integer.MAX_VALUE;
      refreshBackends();
    }
    return new ResponseCounts(httpLoadController.served(), fewestServers);
  }

  public ResponseCounts servedMore() throws IOException {
    Map<String, Integer> more = httpLoadController.servedMore();
    return new ResponseCounts(more, served().fewestServers());
  }

  @Override
  public void close() {
    try (api;
        events) {
      httpLoadController.close();
      follower.interrupt();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
