package dev.swarm.cli.daemon.api;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class BadRequestsTest {
  /**
   * Columns: operation, path, body, expected status and part of the message. An operation without
   * input is called with an unsupported API version.
   */
  private static final String SWARM_REQUESTS =
      """
      GET /swarm | /v1.9/swarm | | 400 | client version 1.9 is too old
      GET /swarm/health | /v1.9/swarm/health | | 400 | client version 1.9 is too old
      GET /swarm/events | /swarm/events?name=nope | | 404 | stack or service nope not found
      GET /swarm/events | /swarm/events?since=9&until=5 | | 400 | is later than
      GET /swarm/events | /swarm/events?after=-1 | | 400 | pass the Cursor
      GET /swarm/stats | /swarm/stats?service=nope | | 404 | service nope not found
      GET /swarm/stats | /swarm/stats?tasks=maybe | | 400 | invalid value for tasks
      GET /swarm/maintenance | /v1.9/swarm/maintenance | | 400 | client version 1.9 is too old
      POST /swarm/maintenance | /swarm/maintenance | {"Nodes":["nope"]} | 404 | node nope not found
      POST /swarm/maintenance | /swarm/maintenance | {"All":true,"Options":{"Timeout":-1}} | 400 | Options.Timeout
      POST /swarm/maintenance/advance | /swarm/maintenance/advance | {} | 400 | ClientID: must be set
      POST /swarm/maintenance/resume | /swarm/maintenance/resume | {"Options":{"Reboot":"yes"}} | 400 | Options.Reboot
      POST /swarm/maintenance/abort | /v1.9/swarm/maintenance/abort | | 400 | client version 1.9 is too old
      GET /stacks/{name}/log-lines | /stacks/nope/log-lines | | 404 | nothing found in stack: nope
      GET /services/{id}/log-lines | /services/taken/log-lines?seen=-1 | | 400 | invalid value for seen
      GET /services/{id}/log-lines | /services/taken/log-lines?before=x | | 400 | is not a Unix time
      GET /services/{id}/log-lines | /services/taken/log-lines?follow=1&until=5 | | 400 | cannot follow
      GET /services/{id}/log-lines | /services/taken/log-lines?domain=a.test | | 400 | it is off
      GET /tasks/{id}/log-lines | /tasks/nope/log-lines | | 404 | task nope not found
      GET /stacks/{name}/logs | /stacks/nope/logs?stdout=1 | | 404 | nothing found in stack: nope
      POST /swarm/whatif | /swarm/whatif | {} | 400 | the what-if request is empty
      POST /swarm/whatif | /swarm/whatif | {"Lose":["nope"]} | 404 | node nope not found
      POST /swarm/whatif | /swarm/whatif | {"Scale":{"taken":null}} | 400 | expected a whole number
      POST /swarm/whatif | /swarm/whatif | {"Scale":{"taken":-1}} | 400 | must not be negative
      GET /stacks | /v1.9/stacks | | 400 | client version 1.9 is too old
      POST /stacks/{id}/stop | /stacks/nope/stop | | 404 | nothing found in stack: nope
      POST /stacks/{id}/start | /stacks/nope/start | | 404 | nothing found in stack: nope
      POST /stacks/{id}/restart | /stacks/nope/restart | | 404 | nothing found in stack: nope
      POST /preview/stacks/{id}/stop | /preview/stacks/nope/stop | | 404 | nothing found in stack: nope
      POST /preview/stacks/{id}/start | /preview/stacks/nope/start | | 404 | nothing found in stack: nope
      POST /preview/stacks/{id}/restart | /preview/stacks/nope/restart | | 404 | nothing found in stack: nope
      POST /preview/stacks/{id}/rollback | /preview/stacks/shop/rollback | {"Revision":"last"} | 400 | Revision
      POST /preview/services/{id}/update | /preview/services/taken/update?version=1&resolveImage=maybe | {"Name":"taken","TaskTemplate":{"ContainerSpec":{"Image":"a"}}} | 400 | invalid value for resolveImage
      POST /preview/services/{id}/restart | /preview/services/nope/restart | | 404 | service nope not found
      DELETE /preview/services/{id} | /preview/services/nope | | 404 | service nope not found
      POST /preview/services/{id}/promote | /preview/services/nope/promote | | 404 | service nope not found
      POST /preview/services/{id}/pause | /preview/services/nope/pause | | 404 | service nope not found
      POST /preview/services/{id}/resume | /preview/services/nope/resume | | 404 | service nope not found
      POST /swarm/confirmations/withdraw | /swarm/confirmations/withdraw | {"Confirmation":"yes"} | 400 | the confirmation is malformed
      POST /preview/services/{id}/runs | /preview/services/nope/runs | | 404 | service nope not found
      POST /preview/stacks/{id}/promote | /preview/stacks/nope/promote | | 404 | nothing found in stack: nope
      POST /preview/stacks/{id}/cancel | /preview/stacks/shop/cancel?rollback=maybe | | 400 | invalid value for rollback
      POST /preview/swarm/volumes/{name}/move | /preview/swarm/volumes/pg/move | {"Destination":"a"} | 400 | specify its node
      POST /preview/swarm/volumes/{name}/cancel-move | /preview/swarm/volumes/pg/cancel-move?node=nope | | 404 | node nope not found
      DELETE /preview/swarm/volumes/{name} | /preview/swarm/volumes/pg?force=maybe | | 400 | invalid value for force
      POST /preview/swarm/volumes/{name}/resolve | /preview/swarm/volumes/pg/resolve | {"KeepNode":"nope"} | 404 | node nope not found
      POST /preview/nodes/{id}/update | /preview/nodes/NODE/update?version=1 | {"Role":"boss"} | 400 | "boss" is not one of
      POST /preview/nodes/{id}/drain | /preview/nodes/nope/drain | {} | 404 | node nope not found
      POST /preview/swarm/backups/run | /preview/swarm/backups/run | {} | 400 | backups are not enabled
      POST /preview/swarm/backups/restore | /preview/swarm/backups/restore | {"Names":"data"} | 400 | Names
      POST /preview/swarm/proxy/certificate | /preview/swarm/proxy/certificate | {"Domain":"*.*.example.com"} | 400 | the domain must be a name like
      POST /preview/swarm/proxy/maintenance | /preview/swarm/proxy/maintenance | {"Domain":"a.test","Message":"x","Off":true} | 400 | cannot set a message
      GET /swarm/volumes | /swarm/volumes?sizes=maybe | | 400 | invalid value for sizes
      DELETE /swarm/volumes/{name} | /swarm/volumes/pg?force=maybe | | 400 | invalid value for force
      POST /swarm/volumes/{name}/resolve | /swarm/volumes/pg/resolve | {"KeepNode":7} | 400 | KeepNode
      POST /swarm/volumes/{name}/hand-over | /swarm/volumes/%20/hand-over | | 400 | volume
      POST /swarm/volumes/{name}/move | /swarm/volumes/pg/move | {"Destination":7} | 400 | Destination
      GET /swarm/volumes/{name}/move | /swarm/volumes/%20/move | | 400 | volume
      POST /swarm/volumes/{name}/cancel-move | /swarm/volumes/%20/cancel-move | | 400 | volume
      POST /swarm/volumes/{name}/export | /swarm/volumes/pg/export?stop=maybe | | 400 | invalid value for stop
      POST /swarm/volumes/{name}/import | /swarm/volumes/%20/import | | 400 | volume
      POST /swarm/volumes/{name}/sync | /swarm/volumes/pg/sync?create=maybe | | 400 | invalid value for create
      POST /services/{id}/stop-timeout | /services/taken/stop-timeout?t=-1 | | 400 | t must be
      GET /swarm/states | /swarm/states?kind=tasks | | 400 | invalid value for kind
      GET /swarm/whoami | /v1.9/swarm/whoami | | 400 | client version 1.9 is too old
      GET /swarm/user-access | /v1.9/swarm/user-access | | 400 | client version 1.9 is too old
      POST /swarm/user-access | /swarm/user-access | {"Port":"x"} | 400 | Port
      GET /swarm/users | /v1.9/swarm/users | | 400 | client version 1.9 is too old
      POST /swarm/users | /swarm/users | {"Stacks":7} | 400 | Stacks
      POST /swarm/users/{name}/update | /swarm/users/ci/update | {"AddStacks":7} | 400 | AddStacks
      POST /swarm/users/{name}/renew | /swarm/users/ci/renew | {"Overlap":"x"} | 400 | Overlap
      DELETE /swarm/users/{name} | /swarm/users/%20 | | 400 | user
      GET /swarm/images | /v1.9/swarm/images | | 400 | client version 1.9 is too old
      POST /swarm/images/prune | /swarm/images/prune?dryRun=maybe | | 400 | invalid value for dryRun
      GET /swarm/images/pushed | /v1.9/swarm/images/pushed | | 400 | client version 1.9 is too old
      POST /swarm/images/pushed/export | /v1.9/swarm/images/pushed/export | | 400 | client version 1.9 is too old
      POST /swarm/images/pushed/remove | /v1.9/swarm/images/pushed/remove | | 400 | client version 1.9 is too old
      POST /swarm/images/pushes | /v1.9/swarm/images/pushes | | 400 | client version 1.9 is too old
      POST /swarm/images/pushes/{id}/finish | /v1.9/swarm/images/pushes/x/finish | | 400 | client version 1.9 is too old
      POST /swarm/images/pushes/{id}/layer | /swarm/images/pushes/x/layer?deflate=1 | {"not":"deflate"} | 400 | cannot read the layer
      GET /swarm/alerts | /v1.9/swarm/alerts | | 400 | client version 1.9 is too old
      POST /swarm/alerts | /swarm/alerts | {"Name":"ops","URL":"hooks"} | 400 | must be like https://
      POST /swarm/alerts | /swarm/alerts | {"Name":"ops","Format":"mail"} | 400 | is not one of json
      POST /swarm/alerts/silence | /swarm/alerts/silence | {"For":"2h"} | 400 | For
      POST /swarm/alerts/{name}/test | /swarm/alerts/nope/test | | 404 | alert receiver nope not found
      DELETE /swarm/alerts/{name} | /swarm/alerts/nope | | 404 | alert receiver nope not found
      GET /swarm/join-tokens | /v1.9/swarm/join-tokens | | 400 | client version 1.9 is too old
      POST /swarm/join-tokens | /swarm/join-tokens | {"Availability":"active"} | 400 | Role: must be set
      POST /swarm/join-tokens | /swarm/join-tokens | {"Role":"worker","Availability":"active","UsesMax":-1} | 400 | UsesMax
      DELETE /swarm/join-tokens/{id} | /swarm/join-tokens/nope | | 404 | join token nope not found
      POST /swarm/backup | /swarm/backup | {"Key":["k"]} | 400 | Key: expected a string
      POST /swarm/restore | /swarm/restore?listenAddr=a%20b | no backup | 400 | listenAddr
      POST /swarm/restore/from | /swarm/restore/from | {"RecoveryFile":"x","ListenAddr":"a b"} | 400 | ListenAddr
      POST /swarm/restore/drill | /swarm/restore/drill | {"RecoveryFile":"x","ListenAddr":"a b"} | 400 | ListenAddr
      POST /swarm/backups/from | /swarm/backups/from | {"RecoveryFile":"x","At":"noon"} | 400 | At
      POST /swarm/restore/continue | /swarm/restore/continue | {"Nodes":"all"} | 400 | Nodes
      POST /swarm/proxy/update | /swarm/proxy/update | {"ResetSettings":["colour"]} | 400 | the proxy has no setting
      GET /swarm/proxy | /v1.9/swarm/proxy | | 400 | client version 1.9 is too old
      POST /swarm/proxy/enable | /swarm/proxy/enable | {"Email":"ops"} | 400 | the email address must be like
      POST /swarm/proxy/disable | /v1.9/swarm/proxy/disable | | 400 | client version 1.9 is too old
      POST /swarm/proxy/certificate | /swarm/proxy/certificate | {"Domain":"*.*.example.com"} | 400 | the domain must be a name like
      POST /swarm/proxy/maintenance | /swarm/proxy/maintenance | {"Domain":"a.test","Message":"x","Off":true} | 400 | cannot set a message
      GET /swarm/backups | /v1.9/swarm/backups | | 400 | client version 1.9 is too old
      POST /swarm/backups/enable | /swarm/backups/enable | {"Settings":{"Repository":"/srv"}} | 400 | the repository must be like
      POST /swarm/backups/disable | /v1.9/swarm/backups/disable | | 400 | client version 1.9 is too old
      POST /swarm/backups/run | /swarm/backups/run | {} | 400 | backups are not enabled
      POST /swarm/backups/restore | /swarm/backups/restore | {"Names":"data"} | 400 | Names
      GET /swarm/backups/operations/{id} | /swarm/backups/operations/nope | | 404 | backup operation nope not found
      POST /swarm/volumes/{name}/restore | /swarm/volumes/data/restore | {"At":"noon"} | 400 | At
      GET /swarm/restore | /v1.9/swarm/restore | | 400 | client version 1.9 is too old
      POST /swarm/restore/finish | /v1.9/swarm/restore/finish | | 400 | client version 1.9 is too old
      POST /swarm/adopt/check | /swarm/adopt/check | {"From":"swarm"} | 400 | From: must be an absolute path
      POST /swarm/adopt | /swarm/adopt | {"Grace":-1} | 400 | Grace
      GET /swarm/adopt | /v1.9/swarm/adopt | | 400 | client version 1.9 is too old
      POST /swarm/adopt/revert/check | /swarm/adopt/revert/check | {"UnlockKey":7} | 400 | UnlockKey: expected a string
      POST /swarm/adopt/revert | /swarm/adopt/revert | {"UnlockKey":[]} | 400 | UnlockKey: expected a string
      POST /swarm/adopt/finish | /v1.9/swarm/adopt/finish | | 400 | client version 1.9 is too old
      POST /swarm/address | /swarm/address | {"AdvertiseAddr":""} | 400 | AdvertiseAddr
      POST /swarm/exec | /swarm/exec | {"Target":"web","Cmd":"sh"} | 400 | Cmd: expected a list
      POST /swarm/exec | /swarm/exec | {"Target":"web","Cmd":["sh"],"Tty":true,"ConsoleSize":[1]} | 400 | ConsoleSize
      POST /swarm/exec | /swarm/exec | {"Target":"web","Cmd":["sh"]} | 400 | Upgrade: swarm-exec
      POST /swarm/rejoin | /swarm/rejoin | {"RemoteAddrs":[]} | 400 | at least 1 RemoteAddr
      POST /swarm/init | /swarm/init | {"ListenAddr":"0.0.0.0","SubnetSize":-1} | 400 | SubnetSize
      POST /swarm/init | /swarm/init | {"ListenAddr":7} | 400 | ListenAddr: expected a string
      POST /swarm/join | /swarm/join | {"RemoteAddrs":"m1:2377"} | 400 | RemoteAddrs: expected a list
      POST /swarm/join | /swarm/join | {"ListenAddr":"eth0","RemoteAddrs":["a b"],"JoinToken":"t"} | 400 | RemoteAddrs
      POST /swarm/leave | /v1.99/swarm/leave | | 400 | client version 1.99 is too new
      POST /swarm/update | /swarm/update?version=-1 | {} | 400 | invalid swarm version '-1'
      POST /swarm/update | /swarm/update?version=1 | {"Name":"other"} | 400 | swarm spec must be named
      POST /swarm/update | /swarm/update?version=1&rotateWorkerToken=maybe | {} | 400 | invalid value for rotateWorkerToken: maybe
      POST /swarm/update | /swarm/update?version=1 | {"Raft":{"SnapshotInterval":"often"}} | 400 | Raft.SnapshotInterval: expected a whole number
      GET /swarm/unlockkey | /v1.9/swarm/unlockkey | | 400 | client version 1.9 is too old
      POST /swarm/unlock | /swarm/unlock | {"UnlockKey":["k"]} | 400 | UnlockKey: expected a string
      GET /nodes | /nodes?filters={"color":["red"]} | | 400 | invalid filter 'color'
      GET /nodes/{id} | /nodes/nope | | 404 | node nope not found
      DELETE /nodes/{id} | /nodes/nope | | 404 | node nope not found
      DELETE /nodes/{id} | /nodes/NODE | | 400 | NODE
      POST /nodes/{id}/update | /nodes/NODE/update?version=1 | {"Role":"boss"} | 400 | "boss" is not one of
      POST /nodes/{id}/update | /nodes/nope/update?version=1 | {"Role":"worker","Availability":"active"} | 404 | node nope not found
      POST /nodes/{id}/drain | /nodes/nope/drain | {} | 404 | node nope not found
      POST /nodes/{id}/drain | /nodes/nope/drain | {"Deadline":"5m"} | 400 | Deadline
      GET /nodes/{id}/drain | /nodes/nope/drain | | 404 | node nope not found
      POST /nodes/{id}/readmit | /nodes/nope/readmit | | 404 | node nope not found
      GET /services | /services?filters={"mode":"global"} | | 400 | invalid filter 'mode'
      POST /services/create | /services/create | {"Name":"a b","TaskTemplate":{"ContainerSpec":{"Image":"busybox"}}} | 400 | name
      POST /services/create | /services/create | {"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"Not An Image"}}} | 400 | Not An Image
      POST /services/create | /services/create | {"Name":"web"} | 400 | TaskTemplate
      POST /services/create | /services/create | {"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"b"},"Networks":[{"Target":"nope"}]}} | 404 | network nope not found
      POST /services/create | /services/create | {"Name":"web","TaskTemplate":{"ContainerSpec":{"Image":"b"}},"Mode":{"Replicated":{"Replicas":18446744073709551615}}} | 400 | replicas
      POST /services/create | /services/create | {"Name":"taken","TaskTemplate":{"ContainerSpec":{"Image":"b"}}} | 409 | taken
      GET /services/{id} | /services/nope | | 404 | service nope not found
      GET /services/{id} | /services/taken?insertDefaults=perhaps | | 400 | invalid value for insertDefaults
      DELETE /services/{id} | /services/nope | | 404 | service nope not found
      POST /services/{id}/update | /services/nope/update?version=1 | {"TaskTemplate":{"ContainerSpec":{"Image":"b"}}} | 404 | service nope not found
      POST /services/{id}/update | /services/taken/update?version=new | {"TaskTemplate":{"ContainerSpec":{"Image":"b"}}} | 400 | invalid service version 'new'
      POST /services/{id}/update | /services/taken/update?version=1&rollback=all | {"TaskTemplate":{"ContainerSpec":{"Image":"b"}}} | 400 | unrecognized rollback option all
      DELETE /services/{id} | /services/taken?force=perhaps | | 400 | invalid value for force
      POST /swarm/rebalance | /swarm/rebalance | {"Services":["nope"]} | 404 | service nope not found
      POST /swarm/rebalance | /swarm/rebalance | {"DryRun":"yes"} | 400 | DryRun
      POST /services/{id}/promote | /services/nope/promote | | 404 | service nope not found
      POST /services/{id}/pause | /services/taken/pause | | 400 | no update is in progress
      POST /services/{id}/resume | /services/taken/resume | | 400 | no update is paused
      POST /stacks/{id}/cancel | /stacks/app/cancel | | 404 | stack app has no deploy
      POST /stacks/{id}/project | /stacks/app/project | {"Directory":{"Path":"srv"}} | 400 | must be absolute
      POST /stacks/{id}/promote | /stacks/app/promote | | 404 | nothing found in stack: app
      POST /services/{id}/runs | /services/nope/runs | | 404 | service nope not found
      GET /services/{id}/runs | /services/nope/runs | | 404 | service nope not found
      POST /services/{id}/restart | /services/taken/restart?node=nope | | 404 | node nope not found
      GET /services/{id}/moves | /services/taken/moves?since=-1 | | 400 | invalid value for since
      GET /services/{id}/logs | /services/taken/logs | | 400 | at least one of 'stdout' or 'stderr'
      GET /services/{id}/logs | /services/nope/logs?stdout=1 | | 404 | service nope not found
      GET /tasks | /tasks?filters={"desired-state":["flying"]} | | 400 | invalid desired-state filter: 'flying'
      GET /tasks | /tasks?filters={"service":["nope"]} | | 404 | service nope not found
      GET /tasks/{id} | /tasks/nope | | 404 | task nope not found
      GET /tasks/{id}/logs | /tasks/nope/logs?stdout=1 | | 404 | task nope not found
      GET /tasks/{id}/logs | /tasks/nope/logs?stdout=1&tail=some | | 400 | tail value must be
      GET /secrets | /secrets?filters=[] | | 400 | invalid filter: must be a JSON object
      POST /secrets/create | /secrets/create | {"Name":"s","Data":"!"} | 400 | Data: is not base64
      POST /secrets/create | /secrets/create | {"Name":"s"} | 400 | secret
      GET /secrets/{id} | /secrets/nope | | 404 | secret nope not found
      DELETE /secrets/{id} | /secrets/nope | | 404 | secret nope not found
      POST /secrets/{id}/update | /secrets/nope/update?version=1 | {"Name":"s"} | 404 | secret nope not found
      POST /secrets/{id}/update | /secrets/nope/update | {"Name":"s"} | 400 | invalid secret version ''
      GET /configs | /configs?filters={"id":[7]} | | 400 | invalid filter 'id'
      POST /configs/create | /configs/create | {"Name":"c","Data":7} | 400 | Data: expected a string
      POST /configs/create | /configs/create | {"Name":"","Data":"eA=="} | 400 | name
      GET /configs/{id} | /configs/nope | | 404 | config nope not found
      DELETE /configs/{id} | /configs/nope | | 404 | config nope not found
      POST /configs/{id}/update | /configs/nope/update?version=1 | {"Name":"c"} | 404 | config nope not found
      POST /secrets/apply | /secrets/apply | {"Name":"s@2","Data":"eA=="} | 400 | not a valid secret name
      POST /secrets/apply | /secrets/apply?dryRun=maybe | {"Name":"s","Data":"eA=="} | 400 | invalid value for dryRun
      POST /secrets/{id}/rotate | /secrets/nope/rotate | {"Data":"eA=="} | 404 | secret nope not found
      POST /configs/apply | /configs/apply | {"Name":"c"} | 400 | config data must be larger than 0
      POST /configs/{id}/rotate | /configs/nope/rotate | {"Data":"eA=="} | 404 | config nope not found
      GET /stacks/{id}/revisions | /v1.9/stacks/app/revisions | | 400 | client version 1.9 is too old
      POST /stacks/{id}/revisions | /stacks/app/revisions | {"Cause":"rollback"} | 400 | must be baseline or deploy
      POST /stacks/{id}/revisions/finish | /stacks/app/revisions/finish | {"Revision":1} | 400 | Succeeded: must be set
      DELETE /stacks/{id}/revisions | /v1.9/stacks/app/revisions | | 400 | client version 1.9 is too old
      POST /stacks/{id}/rollback | /stacks/app/rollback | {"Revision":-1} | 400 | Revision
      POST /stacks/{id}/deploy | /stacks/app/deploy | {"Timeout":"soon"} | 400 | Timeout
      POST /stacks/{id}/deploy | /stacks/app/deploy | {"Spec":{"Services":[{"Spec":{"Name":"a","TaskTemplate":{"ContainerSpec":{}}}}]}} | 400 | service a
      POST /stacks/{id}/plan | /stacks/app/plan | {"Spec":[]} | 400 | Spec
      GET /stacks/{id}/deploy | /stacks/app/deploy | | 404 | stack app
      GET /services/{id}/progress | /services/taken/progress?goal=soon | | 400 | goal must be
      POST /stacks/{id}/rollback | /stacks/app/rollback | {} | 404 | stack app has no revisions
      GET /volumes | /volumes?filters={"size":["big"]} | | 400 | invalid filter 'size'
      POST /volumes/create | /volumes/create | {"ClusterVolumeSpec":{"AccessMode":{"Scope":"all"}}} | 400 | Scope
      GET /volumes/{name} | /volumes/nope | | 404 | volume nope not found
      PUT /volumes/{name} | /volumes/nope?version=x | {} | 400 | invalid volume version
      DELETE /volumes/{name} | /volumes/nope | | 404 | volume nope not found
      GET /networks | /networks?filters={"size":["big"]} | | 400 | invalid filter 'size'
      GET /networks/{id} | /networks/nope | | 404 | network nope not found
      DELETE /networks/{id} | /networks/nope | | 404 | network nope not found
      POST /networks/create | /networks/create | {"Name":"n","Driver":"overlay","IPAM":{"Config":[{"Subnet":"ten"}]}} | 400 | ten
      POST /networks/create | /networks/create | {"Name":"","Driver":"overlay"} | 400 | name
      POST /networks/prune | /networks/prune?filters={"size":["big"]} | | 400 | invalid filter 'size'
      GET /info | /v1.9/info | | 400 | client version 1.9 is too old
      GET /version | /v1.99/version | | 400 | client version 1.99 is too new
      GET /_ping | /v1.99/_ping | | 400 | client version 1.99 is too new
      GET /events | /events?since=noon | | 400 | invalid value for "since"
      GET /events | /events?since=9&until=8 | | 400 | `since` time cannot be after `until` time
      GET /events | /events?filters=7 | | 400 | invalid filter: must be a JSON object
      """;

  /** Invalid requests that are proxied, so that the engine rejects them. */
  private static final String PROXIED_REQUESTS =
      """
      POST /networks/{id}/connect | /networks/nope/connect | {"Container":7}
      POST /networks/{id}/disconnect | /networks/nope/disconnect | {"Container":7}
      POST /containers/create | /containers/create?name=x | {"HostConfig":{"NetworkMode":""},"Image":7}
      POST /auth | /auth | {"username":7}
      GET /distribution/{image...}/json | /distribution/a/b%20c/json |
      GET /volumes | /v1.41/volumes?filters=x |
      POST /volumes/create | /volumes/create | {"Driver":7}
      GET /volumes/{name} | /v1.41/volumes/no%20such |
      DELETE /volumes/{name} | /v1.41/volumes/nope |
      POST /volumes/prune | /volumes/prune?filters=x |
      """;

  record Row(String operation, String target, String body, int status, String words) {
    static Row of(String line) {
      List<String> cells = Arrays.stream(line.split("\\|", -1)).map(String::strip).toList();
      return new Row(
          cells.get(0),
          cells.get(1),
          cells.get(2),
          cells.size() > 3 ? Integer.parseInt(cells.get(3)) : 400,
          cells.size() > 4 ? cells.get(4) : "");
    }

    String method() {
      return operation.substring(0, operation.indexOf(' '));
    }

    String path() {
      return target.replace("{", "%7B").replace("}", "%7D").replace("\"", "%22");
    }

    @Override
    public String toString() {
      return operation + ": " + target + " " + body;
    }
  }

  @TempDir Path directory;
  private final FakeNode node = new FakeNode();
  private InProcessLeader leader;
  private EngineApiServer server;
  private RawHttpClient client;

  @BeforeEach
  void start() throws IOException {
    leader = new InProcessLeader(directory.toString());
    client = new RawHttpClient(directory.resolve("api.sock"));
    server = leader.serveApi(client.socket(), node, 47);
  }

  @AfterEach
  void stop() throws IOException {
    server.close();
    leader.close();
    assertEquals(List.of(), leader.faults);
  }

  static Stream<Row> ours() {
    return SWARM_REQUESTS.lines().map(Row::of);
  }

  static Stream<Row> theEngines() {
    return PROXIED_REQUESTS.lines().map(Row::of);
  }

  @ParameterizedTest
  @MethodSource("ours")
  void invalidRequestReturnsOneLineJsonErrorThatNamesTheCause(Row row) throws IOException {
    String spec = "{\"Name\":\"taken\",\"TaskTemplate\":{\"ContainerSpec\":{\"Image\":\"b\"}}}";
    assertEquals(201, client.post("/services/create", spec).status());
    byte[] body = row.body().getBytes(StandardCharsets.UTF_8);
    String type = body.length == 0 ? "" : "Content-Type: application/json\r\n";
    String id = leader.nodeId();
    RawHttpClient.Reply reply =
        client.send(row.method(), row.path().replace("NODE", id), type, body);
    assertEquals(row.status(), reply.status(), reply::text);
    assertEquals("application/json", reply.headers().get("content-type"));
    assertEquals(Set.of("message"), names(reply));
    String message = reply.message();
    assertEquals(1, message.lines().count(), message);
    assertTrue(message.contains(row.words().replace("NODE", id)), message);
    assertFalse(message.contains("Exception"), message);
    assertTrue(node.requests.isEmpty(), "nothing has happened");
  }

  private static Set<String> names(RawHttpClient.Reply reply) {
    Set<String> names = new TreeSet<>();
    reply.json().fieldNames().forEachRemaining(names::add);
    return names;
  }

  @ParameterizedTest
  @MethodSource("theEngines")
  void engineErrorIsForwardedUnchanged(Row row) throws Exception {
    Path place = Files.createDirectory(directory.resolve("front"));
    try (ApiServerFixture apiServerFixture = new ApiServerFixture(place);
        SocketChannel asking =
            apiServerFixture.send(
                row.method()
                    + " "
                    + row.path()
                    + " HTTP/1.1\nHost: docker\nContent-Type: application/json\nContent-Length: "
                    + row.body().length())) {
      ApiServerFixture.write(asking, row.body());
      try (FakeEngine.Call call = apiServerFixture.engine.next()) {
        assertTrue(call.head().startsWith(row.method() + " " + row.path() + " "), call.head());
        assertEquals(row.body(), call.read(row.body().length()));
        String refusal =
            "HTTP/1.1 400 Bad Request\r\nContent-Length: 16\r\n\r\n{\"message\":\"no\"}";
        call.write(refusal);
        call.channel().close();
        assertEquals(refusal, FakeEngine.read(asking, refusal.length()));
      }
    }
  }

  @Test
  void everyDocumentedOperationHasAnInvalidRequestCase() throws IOException {
    String tables =
        Files.readString(Path.of("../docs/reference/compatibility.md"))
            + Files.readString(Path.of("../docs/reference/api.md"));
    Set<String> wanted =
        Pattern.compile("`((?:GET|POST|PUT|DELETE) /[^`]*)`[^|\n]*(?=.*\\|)")
            .matcher(
                tables
                    .lines()
                    .filter(line -> line.startsWith("| `"))
                    .map(line -> line.substring(0, line.indexOf('|', 1) + 1))
                    .collect(Collectors.joining("\n")))
            .results()
            .map(result -> result.group(1))
            .collect(Collectors.toCollection(TreeSet::new));
    Set<String> tried =
        Stream.concat(ours(), theEngines())
            .map(Row::operation)
            .collect(Collectors.toCollection(TreeSet::new));
    assertTrue(wanted.size() >= 43, wanted::toString);
    wanted.removeAll(tried);
    assertEquals(Set.of(), wanted);
  }
}
