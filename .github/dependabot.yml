version: 2
updates:
  - package-ecosystem: maven
    directories: [/, /examples/embedding]
    schedule: {interval: weekly}
    groups:
      patches:
        update-types: [patch]
    ignore:
      - dependency-name: net.jqwik:* # later versions restrict their use
      - dependency-name: dev.swarm:*
  - package-ecosystem: npm
    directory: /swarm-cli/src/dashboard
    schedule: {interval: weekly}
    groups:
      dashboard:
        patterns: ["*"]
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
