# Makes the stack too large for one Raft entry. The simulator fills the config.
services: {}
configs:
  large:
    file: large.yml
