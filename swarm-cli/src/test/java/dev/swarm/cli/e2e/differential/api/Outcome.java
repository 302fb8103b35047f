package dev.swarm.cli.e2e.differential.api;

/** The result of a step on one side. */
sealed interface Outcome {
  String WAITING = "keeps waiting";

  String text();

  /** Ends a command that still waits. */
  default void cancel() {}

  record Status(int code) implements Outcome {
    @Override
    public String text() {
      return "status " + code;
    }
  }

  record Command(Process process) implements Outcome {
    @Override
    public String text() {
      return process.isAlive() ? WAITING : "exit code " + process.exitValue();
    }

    @Override
    public void cancel() {
      process.descendants().forEach(ProcessHandle::destroyForcibly);
      process.destroyForcibly().onExit().join();
    }
  }
}
