package com.example.billing;

import static dev.swarm.node.client.Specs.generic;

import dev.swarm.node.client.ServiceBuilder;
import dev.swarm.node.client.Services;
import java.time.Duration;

/** The code that differs between two releases. A real application contains only one of them. */
enum Build {
  V1(1) {
    @Override
    void declare(Services services) {
      services.declareChanges(service("subscriptions", "900").replicas(6).sharded());
      services.declareChanges(service("postage", "80"));
    }

    @Override
    Price parse(String payload) {
      return new Price(Long.parseLong(payload), "USD");
    }
  },

  /** Adds a currency to the payload, which build 1 cannot parse, and replaces one service. */
  V2(2) {
    @Override
    void declare(Services services) {
      services.declareChanges(service("subscriptions", "800 EUR").replicas(6).sharded());
      services.declareChanges(service("reminders", "250 EUR"));
      services.retire("postage");
    }

    @Override
    Price parse(String payload) {
      // Until the last copy is upgraded, this build also runs the tasks of build 1.
      String[] words = payload.split(" ");
      return new Price(Long.parseLong(words[0]), words.length > 1 ? words[1] : "USD");
    }
  };

  record Price(long cents, String currency) {}

  private final long number;

  Build(long number) {
    this.number = number;
  }

  long number() {
    return number;
  }

  /** Declares this build's services. Changes take effect once all live copies run this build. */
  abstract void declare(Services services);

  abstract Price parse(String payload);

  private static ServiceBuilder service(String name, String payload) {
    // The fence makes it safe to replace a failed copy's tasks before the default 30 s.
    return generic(name, BillingEngine.RUNTIME, payload).rescheduleAfter(Duration.ofSeconds(5));
  }
}
