package dev.swarm.cli.sim.outcome;

import java.util.stream.Stream;

/** The promises that a run is judged by. */
public enum OutcomeRule {
  DATA,
  TRUTH,
  NO_HARM,
  ONCE,
  ALERTS;

  /** Describes each way in which the run broke this rule. */
  public Stream<String> violations(RunHistory history) {
    Stream<String> found =
        switch (this) {
          case DATA ->
              Stream.of(
                      new RestoreCheck(history).violations(),
                      new DataCheck(history).violations(),
                      new HostPathCheck(history).violations(),
                      new SecondWriterCheck(history).violations(),
                      new UnmountCheck(history).violations())
                  .flatMap(all -> all);
          case TRUTH ->
              Stream.of(
                      ApplyCheck.violations(history),
                      new TruthCheck(history).violations(),
                      new PreviewCheck(history).violations())
                  .flatMap(all -> all);
          case NO_HARM ->
              Stream.concat(
                  new NoHarmCheck(history).violations(),
                  new FixedAddressCheck(history).violations());
          case ALERTS ->
              history
                  .operations()
                  .filter(one -> one.is("swarm alert add"))
                  .flatMap(add -> new AlertCheck(history, add).violations());
          case ONCE -> new OnceCheck(history).violations();
        };
    return found.map(violation -> this + ": " + violation);
  }
}
