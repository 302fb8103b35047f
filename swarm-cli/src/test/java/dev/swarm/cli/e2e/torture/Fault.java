package dev.swarm.cli.e2e.torture;

import java.time.Duration;

/** The faults that can be injected into a node, each with the action that reverts it. */
enum Fault {
  KILL("kill -9 of the daemon", true) {
    @Override
    void inject(FaultTestNode faultTestNode) {
      faultTestNode.host().daemon().kill();
    }

    @Override
    void heal(FaultTestNode faultTestNode) {
      faultTestNode.start();
    }
  },
  POWER_OFF("a loss of power", true) {
    @Override
    void inject(FaultTestNode faultTestNode) {
      faultTestNode.host().powerOff();
    }

    @Override
    void heal(FaultTestNode faultTestNode) {
      faultTestNode.host().powerOn();
      faultTestNode.start();
    }
  },
  CUT("a cut", true) {
    @Override
    void inject(FaultTestNode faultTestNode) {
      faultTestNode.host().partition();
    }

    @Override
    void heal(FaultTestNode faultTestNode) {
      faultTestNode.host().heal();
    }
  },
  DEAF("a cut of what comes in", true) {
    @Override
    void inject(FaultTestNode faultTestNode) {
      faultTestNode.host().dropIncoming();
    }

    @Override
    void heal(FaultTestNode faultTestNode) {
      faultTestNode.host().stopDropping();
    }
  },
  MUTE("a cut of what goes out", true) {
    @Override
    void inject(FaultTestNode faultTestNode) {
      faultTestNode.host().dropOutgoing();
    }

    @Override
    void heal(FaultTestNode faultTestNode) {
      faultTestNode.host().stopDropping();
    }
  },
  FROZEN("SIGSTOP of the daemon", true) {
    @Override
    void inject(FaultTestNode faultTestNode) {
      faultTestNode.host().daemon().freeze();
    }

    @Override
    void heal(FaultTestNode faultTestNode) {
      faultTestNode.host().daemon().thaw();
    }
  },
  DELAY("a delay of 300 ms each way", false) {
    @Override
    void inject(FaultTestNode faultTestNode) {
      faultTestNode.host().delay(Duration.ofMillis(300));
    }

    @Override
    void heal(FaultTestNode faultTestNode) {
      faultTestNode.host().heal();
    }
  },
  CLOCK("a clock that jumps a day ahead, and back", false) {
    @Override
    void inject(FaultTestNode faultTestNode) {
      faultTestNode.setClock(Duration.ofDays(1));
    }

    @Override
    void heal(FaultTestNode faultTestNode) {
      faultTestNode.setClock(Duration.ZERO);
    }
  },
  FULL_DISK("a full disk", false) {
    @Override
    void inject(FaultTestNode faultTestNode) {
      faultTestNode.fillDisk();
    }

    @Override
    void heal(FaultTestNode faultTestNode) {
      faultTestNode.freeDisk();
    }
  };

  private final String words;
  private final boolean forcesElection;

  Fault(String words, boolean forcesElection) {
    this.words = words;
    this.forcesElection = forcesElection;
  }

  abstract void inject(FaultTestNode faultTestNode);

  abstract void heal(FaultTestNode faultTestNode);

  boolean forcesElection() {
    return forcesElection;
  }

  /**
   * Returns whether the fault applies. Only the small disk is filled, and its node is never powered
   * off, because that disk is a tmpfs.
   */
  boolean canHit(FaultTestNode faultTestNode) {
    return switch (this) {
      case POWER_OFF -> !faultTestNode.hasSmallDisk() && !faultTestNode.isLost();
      case FULL_DISK -> faultTestNode.hasSmallDisk();
      case KILL, CUT, DEAF, MUTE, FROZEN, DELAY, CLOCK -> !faultTestNode.isLost();
    };
  }

  @Override
  public String toString() {
    return words;
  }
}
