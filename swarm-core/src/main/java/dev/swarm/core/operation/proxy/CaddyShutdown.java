package dev.swarm.core.operation.proxy;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.swarm.core.model.spec.ProxyDrain;
import java.util.List;

/** Makes a stopping Caddy serve its open connections, and exit after the last one. */
final class CaddyShutdown {
  /**
   * On SIGTERM, Caddy would not wait for WebSockets, so the script reloads it without its sites
   * instead. The health server stays, because an unhealthy task is stopped. A Caddy that still
   * listens has missed the reload, and gets SIGTERM after all.
   *
   * <p>In /proc/net/tcp, ports are hexadecimal. State 0A is LISTEN, and in states 05 and 06 the
   * client has acknowledged all data. A listing can skip a socket while others close, so the script
   * reads it twice. /dev/shm is writable even in a read-only container.
   */
  private static final String SCRIPT =
      """
      config=/dev/shm/caddy.json
      has_socket() {
        grep -qsE "^ *[0-9]+: [0-9A-F]+:(0050|01BB) [0-9A-F:]+ $1 " /proc/net/tcp /proc/net/tcp6
      }
      drain() {
        trap '' TERM INT
        echo '{"admin": {"disabled": true, "config": {"persist": false}},
          "apps": {"http": {"servers": {"health": {"listen": ["%s"]}}}}}' >$config
        kill -USR1 $!
        seconds=0
        while has_socket '0[^56]' || has_socket '0[^56]'; do
          sleep 1
          seconds=$((seconds + 1))
          if [ $seconds = 20 ] && has_socket 0A; then break; fi
        done
        kill $!
        wait $!
        exit $?
      }
      cat %s >$config || exit
      trap drain TERM INT
      caddy run --config $config "$@" &
      wait $!
      """
          .formatted(CaddyConfig.HEALTH_ADDRESS, CaddyConfig.FILE);

  static final List<String> COMMAND = List.of("sh", "-c", SCRIPT, ProxyDrain.SCRIPT_NAME);

  private CaddyShutdown() {}

  /**
   * Closing a connection fails a request that is on its way. Caddy therefore serves for a few more
   * seconds, in which handshakes finish and each response ends its connection.
   *
   * @param http the HTTP app, with all its routes
   */
  static void configure(ObjectNode http) {
    http.put("shutdown_delay", "3s");
    for (String server : List.of("http", "https")) {
      ObjectNode route = http.withArray("/servers/" + server + "/routes").insertObject(0);
      matchShutdown(route).putObject("header").putNull("Upgrade");
      CaddyHandlers.set(route, "headers")
          .withObject("/response/set")
          .putArray("Connection")
          .add("close");
    }
  }

  /**
   * Makes a stopping Caddy answer a request for an unknown site with a redirect to the same URL.
   * The site may be new, and a CDN may have kept a connection from the CA's validation. The
   * response ends that connection, so the repeated request reaches the new task.
   */
  static void redirectUnknownSites(ObjectNode route) {
    matchShutdown(route);
    CaddyHandlers.respond(route.put("terminal", true), 307)
        .put("close", true)
        .withArray("/headers/Location")
        .add("https://{http.request.hostport}{http.request.uri}");
  }

  private static ObjectNode matchShutdown(ObjectNode route) {
    ObjectNode match = route.putArray("match").addObject();
    match.putObject("vars").putArray("{http.shutting_down}").add("true");
    return match;
  }
}
