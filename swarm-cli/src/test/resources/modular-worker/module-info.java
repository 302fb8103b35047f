module app {
  requires dev.swarm.worker;
}
