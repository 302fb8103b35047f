# Swarm daemon options, one per line. Keys are the flag names without the leading dashes.
#
# In increasing precedence: this file, /etc/swarm/daemon.d/*.yaml, environment variables
# (such as SWARM_LOG_LEVEL), flags. All options are optional.
#
#   swarm daemon --help          list all options
#   swarm daemon --show-config   show the effective values and their sources
#   swarm daemon --validate      check the configuration
#   systemctl reload swarm       apply changes; the log lists those that need a restart

#log-level: info
#data-dir: /var/lib/swarm
#listen-addr: 0.0.0.0:2377
#swarm-default-advertise-addr: eth0
#bootstrap: {expect: 3, peers: [10.0.0.1, 10.0.0.2, 10.0.0.3], secret-file: /etc/swarm/bootstrap-secret}
#host: [unix:///var/run/swarm.sock]
