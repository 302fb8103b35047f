module app {
  requires swarm.worker;
}
