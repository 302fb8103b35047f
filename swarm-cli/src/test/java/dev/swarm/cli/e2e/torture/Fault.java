package dev.swarm.cli.e2e.torture;

import java.time.Duration;

/** The faults that can be injected into a node, each with the action that reverts it. */
enum Fault {
  KILL("kill -9 of the daemon", true) {
    @Override
    void strike(Machine machine) {
      machine.host().daemon().kill();
    }

    @Override
    void heal(Machine machine) {
      machine.start();
    }
  },
  POWER_OFF("a loss of power", true) {
    @Override
    void strike(Machine machine) {
      machine.host().powerOff();
    }

    @Override
    void heal(Machine machine) {
      machine.host().powerOn();
      machine.start();
    }
  },
  CUT("a cut", true) {
    @Override
    void strike(Machine machine) {
      machine.host().cut();
    }

    @Override
    void heal(Machine machine) {
      machine.host().heal();
    }
  },
  DEAF("a cut of what comes in", true) {
    @Override
    void strike(Machine machine) {
      machine.host().loseWhatComes();
    }

    @Override
    void heal(Machine machine) {
      machine.host().loseNothing();
    }
  },
  MUTE("a cut of what goes out", true) {
    @Override
    void strike(Machine machine) {
      machine.host().loseWhatGoes();
    }

    @Override
    void heal(Machine machine) {
      machine.host().loseNothing();
    }
  },
  FROZEN("SIGSTOP of the daemon", true) {
    @Override
    void strike(Machine machine) {
      machine.host().daemon().freeze();
    }

    @Override
    void heal(Machine machine) {
      machine.host().daemon().thaw();
    }
  },
  DELAY("a delay of 300 ms each way", false) {
    @Override
    void strike(Machine machine) {
      machine.host().delay(Duration.ofMillis(300));
    }

    @Override
    void heal(Machine machine) {
      machine.host().heal();
    }
  },
  CLOCK("a clock that jumps a day ahead, and back", false) {
    @Override
    void strike(Machine machine) {
      machine.setClock(Duration.ofDays(1));
    }

    @Override
    void heal(Machine machine) {
      machine.setClock(Duration.ZERO);
    }
  },
  FULL_DISK("a full disk", false) {
    @Override
    void strike(Machine machine) {
      machine.fillDisk();
    }

    @Override
    void heal(Machine machine) {
      machine.freeDisk();
    }
  };

  private final String words;
  private final boolean silences;

  Fault(String words, boolean silences) {
    this.words = words;
    this.silences = silences;
  }

  abstract void strike(Machine machine);

  abstract void heal(Machine machine);

  /** Returns whether this fault forces an election if it hits the leader. */
  boolean silences() {
    return silences;
  }

  /**
   * Returns whether the fault applies. Only the small disk is filled, and its node is never powered
   * off, because that disk is a tmpfs.
   */
  boolean canHit(Machine machine) {
    return switch (this) {
      case POWER_OFF -> !machine.hasSmallDisk();
      case FULL_DISK -> machine.hasSmallDisk();
      case KILL, CUT, DEAF, MUTE, FROZEN, DELAY, CLOCK -> true;
    };
  }

  @Override
  public String toString() {
    return words;
  }
}
