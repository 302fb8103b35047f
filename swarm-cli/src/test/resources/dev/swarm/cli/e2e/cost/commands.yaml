# The rows of CommandCostBenchmark. CostTableTest requires each command here, once.
#
# A step is a command line without "swarm", and runs on the manager. Its prefixes, in this order:
# "retry" repeats it until it succeeds, "worker" runs it there, and "sh" makes it a shell command.
# In steps, arguments and requests, $(STEP) is a step's output, and {n} a new number. The other
# placeholders are {dir} (of the files), {manager} and {worker} (addresses), {daemon}, {engine} and {repository}.
#
# command, arguments  The measured command line. It ends with the code "exit", by default 0.
# api                 The same call as a request: METHOD TARGET [JSON]. JavaCalls has the Java client's.
# also                "dashboard" and "docker-api" accept that request, and "docker" the command line.
# before, after       The steps around each call, which are not measured
# onWorker            The command runs on the worker.
# slow                The call waits for containers or nodes, so it is made once, on all sites together.

files:
  data: x
  Dockerfile: |
    FROM busybox
    ENV BUILT=1
  app.yml: |
    services:
      web:
        image: busybox
        command: [sh, -c, "echo started; exec httpd -f -p 8080 -h /www"]
        stop_signal: SIGKILL
        ports: [{target: 8080, published: 8080, mode: host}]
        volumes: ["data:/data"]
        deploy: {endpoint_mode: dnsrr, update_config: {monitor: 1ms}, placement: {constraints: [node.role==manager]}}
      idle: {image: busybox, deploy: {replicas: 0}}
    volumes: {data: {}}
  new.yml: |
    services:
      a: {image: busybox, volumes: ["data:/data"], deploy: {replicas: 0}}
      b: {image: busybox, secrets: [key], deploy: {replicas: 0}}
      c: {image: busybox, deploy: {replicas: 0}}
    volumes: {data: {}}
    secrets: {key: {file: data}}
  changed.yml: |
    services:
      c: {environment: {A: b}}
  canary.yml: |
    services:
      web:
        image: busybox
        command: [sleep, "10000"]
        stop_signal: SIGKILL
        deploy: {labels: {dev.swarm.update-canary: "1"}, update_config: {monitor: 1ms}}
  compose.yaml: |
    name: shop
    services:
      web:
        image: busybox
        command: [sleep, "10000"]
        stop_signal: SIGKILL
        deploy: {update_config: {monitor: 1ms}, placement: {constraints: [node.role==manager]}}
      built: {build: ., profiles: [built]}

setup:
  - init --advertise-addr={manager}
  - &join worker join --token=$(join-token -q worker) {manager}:2377
  - stack deploy -d --resolve-image=never -c {dir}/app.yml app
  - secret create key {dir}/data
  - config create settings {dir}/data
  - service create -d --no-resolve-image --name=idle --replicas=0 --secret=key --config=settings busybox
  - service create -d --no-resolve-image --name=stuck --replicas=0 --constraint=node.labels.missing==true busybox
  - retry sh busybox wget -q -O /dev/null http://{manager}:8080/

groups:
  - rows:
      - {command: version, api: GET /version, also: [docker, docker-api]}
      - {command: completion, arguments: bash, also: [docker]}
      - {command: info, api: GET /info, also: &everywhere [docker, docker-api, dashboard]}
      - {command: health, exit: 1, api: GET /swarm/health, also: [dashboard]}
      - {command: events, api: GET /swarm/events, also: [dashboard]}
      - {command: stats, api: GET /swarm/stats, also: [dashboard]}
      - command: whatif
        arguments: --scale=app_idle=1
        api: POST /swarm/whatif {"Scale":{"app_idle":1}}
        also: [dashboard]
      - {command: doctor, arguments: "--engine={engine}", slow: true}
      - {command: update, arguments: "--task-history-limit={n}", also: [docker]}
      - command: rebalance
        arguments: --dry-run app_web
        api: POST /swarm/rebalance {"DryRun":true,"Services":["app_web"]}
      - {command: ca, also: [docker]}
      - {command: backup, arguments: "{dir}/state{n}"}
      - {command: join-token, arguments: worker, api: GET /swarm, also: &docker [docker, docker-api]}
      - command: join-token rm
        arguments: $(join-token ls -q)
        api: DELETE /swarm/join-tokens/$(join-token ls -q)
        before: [join-token create worker]
      - command: join-token create
        arguments: worker
        api: POST /swarm/join-tokens {"Role":"worker","Availability":"active"}
      - {command: join-token ls, api: GET /swarm/join-tokens}

      - {command: node ls, api: GET /nodes, also: *everywhere}
      - {command: node inspect, arguments: manager, api: GET /nodes/manager, also: *docker}
      - command: node ps
        api: GET /tasks?filters=%7B%22node%22:%7B%22manager%22:true%7D%7D
        also: *everywhere
      - command: node update
        arguments: --label-add=n={n} worker
        api: >-
          POST /nodes/$(node inspect -f {{.ID}} worker)/update?version=$(node inspect -f {{.Version.Index}} worker)
          {"Role":"worker","Availability":"active","Labels":{"n":"{n}"}}
        also: *everywhere
      - command: node drain
        arguments: --allow-pending worker
        api: POST /nodes/$(node inspect -f {{.ID}} worker)/drain {"AllowPending":true}
        also: [dashboard]
        after: [node update --availability=active worker]
      - {command: node maintain, arguments: --status, api: GET /swarm/maintenance}
      - {command: node upgrade-order}

      - command: service create
        arguments: -d --no-resolve-image --name=new --replicas=0 busybox
        api: >-
          POST /services/create
          {"Name":"new","TaskTemplate":{"ContainerSpec":{"Image":"busybox"}},"Mode":{"Replicated":{"Replicas":0}}}
        also: *docker
        after: [service rm new]
      - {command: service ls, api: "GET /services?status=true", also: *everywhere}
      - command: service ps
        arguments: app_web
        api: GET /tasks?filters=%7B%22service%22:%7B%22app_web%22:true%7D%7D
        also: *everywhere
      - {command: service inspect, arguments: app_web, api: GET /services/app_web, also: *docker}
      - command: service update
        arguments: -d --env-add=N={n} idle
        api: >-
          POST /services/$(service inspect -f {{.ID}} idle)/update?version=$(service inspect -f {{.Version.Index}} idle)
          {"Name":"idle","TaskTemplate":{"ContainerSpec":{"Image":"busybox","Env":["N={n}"]}},"Mode":{"Replicated":{"Replicas":0}}}
        also: *everywhere
      - command: service scale
        arguments: -d stuck=1
        also: [docker]
        after: [service scale -d stuck=0]
      - command: service rollback
        arguments: -d idle
        also: [docker]
        before: ["service update -d --env-add=N={n} idle"]
      - command: service logs
        arguments: app_web
        api: GET /services/$(service inspect -f {{.ID}} app_web)/logs?stdout=1
        also: *everywhere
      - command: service rm
        arguments: new
        api: DELETE /services/new
        also: *everywhere
        before: [service create -d --no-resolve-image --name=new --replicas=0 busybox]
      - {command: task ls, api: GET /tasks, also: [docker-api, dashboard]}
      - command: task inspect
        arguments: $(service ps -q app_web)
        api: GET /tasks/$(service ps -q app_web)
        also: [docker-api]
      - {command: exec, arguments: app_web true}

      - command: secret create
        arguments: new {dir}/data
        api: POST /secrets/create {"Name":"new","Data":"eA=="}
        also: *docker
        after: [secret rm new]
      - {command: secret ls, api: GET /secrets, also: *everywhere}
      - {command: secret inspect, arguments: key, api: GET /secrets/key, also: *docker}
      - command: secret rotate
        arguments: -d key {dir}/rotated
        api: POST /secrets/key/rotate {"Data":"$(sh printf %s {n} | base64)"}
        before: &rotated ["sh echo {n} >{dir}/rotated"]
      - command: secret rm
        arguments: new
        api: DELETE /secrets/new
        also: *docker
        before: ["secret create new {dir}/data"]
      - command: config create
        arguments: new {dir}/data
        api: POST /configs/create {"Name":"new","Data":"eA=="}
        also: *docker
        after: [config rm new]
      - {command: config ls, api: GET /configs, also: *everywhere}
      - {command: config inspect, arguments: settings, api: GET /configs/settings, also: *docker}
      - command: config rotate
        arguments: -d settings {dir}/rotated
        api: POST /configs/settings/rotate {"Data":"$(sh printf %s {n} | base64)"}
        before: *rotated
      - command: config rm
        arguments: new
        api: DELETE /configs/new
        also: *docker
        before: ["config create new {dir}/data"]

      - command: network create
        arguments: --driver=overlay new
        api: POST /networks/create {"Name":"new","Driver":"overlay"}
        also: *docker
        after: [network rm new]
      - {command: network ls, api: GET /networks, also: *everywhere}
      - {command: network inspect, arguments: app_default, api: GET /networks/app_default, also: *docker}
      - command: network rm
        arguments: new
        api: DELETE /networks/new
        also: *docker
        before: [network create --driver=overlay new]
      - command: network prune
        arguments: --force
        api: POST /networks/prune
        also: *docker
        before: [network create --driver=overlay new]

      - {command: volume ls, api: GET /swarm/volumes, also: [docker, dashboard]}
      - {command: volume inspect, arguments: app_data, api: "GET /swarm/volumes?name=app_data", also: [docker, dashboard]}
      - command: volume export
        arguments: --live --output={dir}/export{n}.tar app_data
        api: POST /swarm/volumes/app_data/export?live=1
      - command: volume rm
        arguments: --force new
        api: DELETE /swarm/volumes/new?force=1
        also: [docker, dashboard]
        before: ["sh docker -H {engine} volume create new"]
      - {command: image ls, api: GET /swarm/images, also: [docker]}
      - {command: image prune, arguments: --dry-run, api: "POST /swarm/images/prune?dryRun=1"}

      - command: stack deploy
        arguments: -d --resolve-image=never -c {dir}/new.yml new
        also: [docker]
        after: &remove-stack [retry stack rm new]
      - {command: stack plan, arguments: "--resolve-image=never -c {dir}/new.yml new", exit: 2}
      - {command: stack status, arguments: -d app, api: GET /stacks/app/deploy, also: [dashboard]}
      - {command: stack ls, api: GET /stacks, also: [docker, dashboard]}
      - command: stack ps
        arguments: app
        api: GET /tasks?filters=%7B%22label%22:%7B%22com.docker.stack.namespace=app%22:true%7D%7D
        also: *everywhere
      - command: stack services
        arguments: app
        api: GET /services?status=true&filters=%7B%22label%22:%7B%22com.docker.stack.namespace=app%22:true%7D%7D
        also: *everywhere
      - {command: stack logs, arguments: app, api: "GET /stacks/app/logs?stdout=1", also: [dashboard]}
      - {command: stack history, arguments: app, api: GET /stacks/app/revisions, also: [dashboard]}
      - command: stack rm
        arguments: new
        also: [docker]
        before: [&deploy "stack deploy -d --resolve-image=never -c {dir}/new.yml new"]
      - {command: stack config, arguments: "-c {dir}/new.yml", also: [docker]}

      - {command: context create, arguments: "--host=ssh://{manager} new", after: [context rm new]}
      - {command: context use, arguments: new, before: &context ["context create --host=ssh://{manager} new"], after: [context rm --force new]}
      - {command: context ls, also: [docker]}
      - {command: context rm, arguments: new, before: *context}

  - rows:
      - command: service restart
        arguments: -d app_web
        api: POST /services/$(service inspect -f {{.ID}} app_web)/restart
        also: [dashboard]
        after: [retry service restart app_web]
        slow: true

  - setup: [*deploy]
    rows:
      - command: stack rollback
        arguments: -d new
        api: POST /stacks/new/rollback {}
        also: [dashboard]
        before: [*deploy, "stack deploy -d --resolve-image=never -c {dir}/new.yml -c {dir}/changed.yml new"]
    teardown: *remove-stack

  - setup: [update --autolock=true]
    rows:
      - {command: unlock-key, api: GET /swarm/unlockkey, also: *docker}
    teardown: [update --autolock=false]

  - setup:
      - >-
        service create -d --no-resolve-image --name=job --mode=replicated-job --schedule=@yearly
        --schedule-overlap=replace --constraint=node.labels.missing==true busybox
    rows:
      - {command: service run, arguments: job, api: POST /services/job/runs, also: [dashboard]}
      - {command: service runs, arguments: job, api: GET /services/job/runs, also: [dashboard]}
    teardown: [service rm job]

  - setup: ["stack deploy --resolve-image=never -c {dir}/canary.yml canary"]
    rows:
      - command: service pause
        arguments: canary_web
        before: [&canary "service update --env-add=N={n} canary_web"]
        after: [service resume -d canary_web]
        slow: true
      - {command: service resume, arguments: -d canary_web, before: [*canary, service pause canary_web], slow: true}
      - {command: service promote, arguments: canary_web, before: [*canary], slow: true}
      - {command: stack promote, arguments: canary, before: [*canary], slow: true}
      - command: stack cancel
        arguments: -d canary
        before: ["stack deploy -d --resolve-image=never -c {dir}/canary.yml canary"]
        slow: true
    teardown: [stack rm canary]

  - setup: ["alert add --heartbeat beat http://{manager}:8080/", "alert add hook http://{manager}:8080/"]
    rows:
      - command: alert add
        arguments: new http://127.0.0.1:8080/
        api: POST /swarm/alerts {"Name":"new","URL":"http://127.0.0.1:8080/"}
        after: [alert rm new]
      - {command: alert ls, api: GET /swarm/alerts}
      - {command: alert test, arguments: beat, api: POST /swarm/alerts/beat/test}
      - command: alert silence
        arguments: --for=1h hook
        api: POST /swarm/alerts/silence {"Name":"hook","For":3600000000000}
      - command: alert rm
        arguments: new
        api: DELETE /swarm/alerts/new
        before: ["alert add new http://127.0.0.1:8080/"]
    teardown: [alert rm beat hook]

  - setup: [user enable, "user create --role=deployer --stack=app --output={dir}/ci.pem ci"]
    rows:
      - command: context import
        arguments: new {dir}/ci.pem
        after: [context rm --force new]
      - command: user create
        arguments: --role=viewer --output={dir}/user{n}.pem new
        api: POST /swarm/users {"Name":"new","Role":"viewer"}
        after: [user rm new]
      - {command: user ls, api: GET /swarm/users}
      - command: user update
        arguments: --stack-add=s{n} ci
        api: POST /swarm/users/ci/update {"AddStacks":["s{n}"]}
      - {command: user renew, arguments: "--output={dir}/user{n}.pem ci", api: "POST /swarm/users/ci/renew {}"}
      - command: user rm
        arguments: new
        api: DELETE /swarm/users/new
        before: ["user create --role=viewer --output={dir}/user{n}.pem new"]
    teardown: [user rm ci]

  - setup: ["volume export --live --output={dir}/volume.tar app_data"]
    rows:
      - command: volume import
        arguments: --node=manager new {dir}/volume.tar
        after: [volume rm --force new]
      - command: volume move
        arguments: moved worker
        before: ["volume import --node=manager moved {dir}/volume.tar"]
        slow: true
      - {command: volume resolve, arguments: --keep=manager app_data}
      - {command: image push, arguments: busybox, after: [image rm busybox], slow: true}
      - {command: image rm, arguments: busybox, before: [image push busybox], slow: true}

  - rows:
      - {command: compose version, also: [docker]}
      - {command: compose config, also: [docker]}
      - {command: compose build, arguments: built, also: [docker], slow: true}
      - command: compose create
        also: [docker]
        after: [&down compose down]
        slow: true
      - {command: compose up, arguments: "--wait", also: [docker], after: [*down], slow: true}
      - command: compose down
        also: [docker]
        before: [&up compose up --wait]
        slow: true

  - setup: [*up]
    rows:
      - {command: compose ls, also: [docker]}
      - {command: compose ps, also: [docker]}
      - {command: compose logs, also: [docker]}
      - {command: compose exec, arguments: "-T web true", also: [docker], slow: true}
      - {command: compose cp, arguments: "{dir}/data web:/tmp/data", also: [docker], slow: true}
      - {command: compose run, arguments: "--rm -T web true", also: [docker], slow: true}
      - {command: compose restart, also: [docker], slow: true}
      - command: compose kill
        also: [docker]
        after: [&start compose start]
        slow: true
      - {command: compose stop, also: [docker], slow: true}
      - command: compose start
        also: [docker]
        before: [&stop compose stop]
        slow: true
      - {command: compose rm, arguments: "--force", also: [docker], before: [*stop], slow: true}
    teardown: [*down]

  - setup: [*up]
    rows:
      - {command: compose eject, arguments: "--yes", slow: true}

  # The rows of the next two groups need their first. No CA listens, so the renewal fails.
  - setup:
      - >-
        service create --no-resolve-image --name=site --update-monitor=1ms --stop-signal=SIGKILL
        --network=app_default --domain=a.example.com:80 busybox httpd -f -h /www
      - >-
        sh openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=a
        -addext subjectAltName=DNS:a.example.com -keyout {dir}/site.key -out {dir}/site.pem
      - secret create site.pem {dir}/site.pem
      - secret create site.key {dir}/site.key
    rows:
      - command: proxy enable
        arguments: --email=ops@example.com --acme-directory=https://127.0.0.1:14000/dir
        slow: true
      - {command: proxy ls, api: GET /swarm/proxy, also: [dashboard]}
      - {command: proxy renew, arguments: a.example.com, exit: 1, slow: true}
      - {command: proxy certificate, arguments: a.example.com site.pem site.key, slow: true}
      - {command: proxy maintenance, arguments: a.example.com --off, slow: true}
      - {command: proxy update, arguments: --email=other@example.com, slow: true}
      - {command: proxy disable, slow: true}
    teardown: [service rm site]
  - rows:
      - {command: backup enable, arguments: "--recovery-file={dir}/recovery {repository}", slow: true}
      - {command: backup run, slow: true}
      - {command: backup ls, api: GET /swarm/backups, also: [dashboard]}
      - {command: backup update, arguments: --keep-daily=3, slow: true}
      - {command: volume restore, arguments: --as=restored app_data, slow: true}
      - {command: backup disable, slow: true}

  # These rows are last, because they disconnect the Java program and remove the worker.
  - rows:
      - {command: user disable, api: "POST /swarm/user-access {}", after: [user enable]}
      - {command: user enable, before: [user disable]}
  - rows:
      - {command: node promote, arguments: worker, also: [docker], after: [retry worker node ls], slow: true}
      - {command: node demote, arguments: worker, also: [docker], before: [node promote worker, retry worker node ls], slow: true}
  - setup: [retry worker leave, retry node rm --force worker]
    rows:
      - command: join
        arguments: --token=$(join-token -q worker) {manager}:2377
        also: [docker]
        after: [worker leave, node rm --force worker]
        onWorker: true
        slow: true
      - {command: leave, also: [docker], before: [*join], after: [node rm --force worker], onWorker: true, slow: true}
      - command: node readmit
        arguments: worker
        before: [*join, worker leave, "retry sh docker -H {daemon} node ls | grep Down"]
        after: [node rm --force worker]
        slow: true
      - {command: node rm, arguments: --force worker, also: [docker], before: [*join, worker leave], slow: true}
      - command: init
        arguments: --advertise-addr={worker}
        also: [docker]
        after: [worker leave --force]
        onWorker: true
        slow: true
      - command: restore
        arguments: --advertise-addr={worker} --key-file={dir}/state.key {dir}/state
        before: ["backup --key-file={dir}/state.key {dir}/state"]
        onWorker: true
        slow: true

unmeasured:
  setup: It installs packages on other machines over SSH.
  node add: It installs packages on another machine over SSH.
  upgrade: It replaces the daemons' binaries over SSH.
  adopt: It converts Docker's swarm, which can happen only once.
  unlock: It needs a restarted manager, whose start it completes.
  volume create: It needs a CSI driver, whose time it mostly is.
  volume update: It needs a CSI driver.
  compose pull: It needs a registry with layers, and the engine does the work.
  daemon: It is a server. FootprintBenchmark measures its start.
  dashboard: It is a server. The caller "dashboard" measures its requests.
  port-forward: It is a server. PortForwardBenchmark measures its throughput.
  demo: It starts daemons of its own, and waits for the user.
