package dev.swarm.cli.e2e.lab;

import java.util.List;

/** A JUnit condition that requires Chromium, Node.js and the namespace tools. */
final class BrowserCondition extends HostsCondition {
  BrowserCondition() {
    super(List.of("chromium", "node", "npm", "ip", "nsenter", "unshare"));
  }
}
