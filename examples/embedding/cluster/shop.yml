services:
  db:
    runtime: process
    command: [sleep, "600"]
  web:
    runtime: process
    command: [sleep, "600"]
    depends_on: [db]
    deploy:
      replicas: 2
