# The documented bugs of recent versions of OpenZiti: those that the newest still has, and those that it has fixed since they
# were documented. OpenBug in open.go explains the fields, and gyre report S33 renders an entry. The texts are for OpenZiti's
# maintainers, and use their terms: an ER/T is a router that hosts services itself. Read every line that you link to, and
# every issue that you cite.

commits:
  ziti: 7df383d29a3cc9dec6a4ad44cac4587fec883e58
  sdk-golang: 670ae263f53d6404fdcaa276cc2a62340036a03a
  ziti-sdk-c: abc980ea56abf74ac8491a41fd386ac91b2acdde
  ziti-sdk-jvm: 695a3e0f198ff78d57cbce50424543e3344be8d0
  channel: bee0793d7dfad4a4d16978890e1a26d75cff3194

harmless: [S07, S13, S17, S20, S21, S22, S23, S25, S26, S28]

bugs:
  - name: S01
    title: A router sends creates to a leader that it knows to be disconnected
    symptom: >-
      A service that a router begins to host just after the leader has died has no terminator for two to three minutes,
      although the router is connected to healthy controllers.
    preconditions:
      - A cluster whose leader has died or hangs, and a router that has not heard of the next leader yet.
      - >-
        The iteration over the router's map of controllers begins with the old leader. With three controllers the chance
        is one in eight, or six in eight if the router connected to the leader first.
    source:
      - at: ziti/router/env/ctrls.go:805-818
        what: >-
          `GetModelUpdateCtrlChannel` takes the first entry of the map without a check. If that is the leader, no more
          responsive controller can replace it.
      - &scan
        at: ziti/router/xgress_edge_tunnel/hosted.go:487-505
        what: >-
          `scanForRetries` runs once a minute, and retries only what was last attempted more than two minutes ago.
    facts: [{id: S01}]
    scenario: scenarios/suspects/S01-dead-leader.txt
    shows: reachable
    steps: Stop the leader with `kill -STOP`, and block a router's connection to the next leader.
    unconfirmed: true
    seen: >-
      with a frozen leader all creates were 138 to 148 seconds late, but the routers had not heard of the
      new leader.
    fix: If the leader is disconnected or unresponsive, choose a controller as if there were no leader.

  - name: S02
    fixed-after: &pre2 804f55abb3694c4fc1fd46a685df3a7775ee2414
    title: A late announcement of a leader makes a router follow the wrong leader
    symptom: >-
      A router does not re-establish its terminators when the true leader goes, so one that was deleted by hand stays away.
    preconditions:
      - Leadership moves twice, and the first new leader's message reaches the router last.
      - An operator has deleted a terminator.
    manual-delete: true
    source:
      - at: ziti/controller/raft/raft.go:1110-1112
        what: The event for gained leadership is made without an index.
      - at: ziti/controller/controller.go:767-771
        what: "`UpdateClusterLeader` copies that index, which is zero."
      - at: ziti/router/handler_ctrl/update_cluster_leader.go:41-47
        what: While the stored index is zero, the router accepts every such message, however old.
    facts: [{id: S02}]
    scenario: scenarios/suspects/S02-late-word.txt
    shows: no-missing
    fix: >-
      Both kinds of announcement carry the raft term, and a router believes the highest (`acceptLeaderClaim`). An announcement
      of an older controller has no term, and still counts when it arrives.

  - name: S03
    title: An ER/T never recreates a terminator that was deleted through the API
    symptom: >-
      After `ziti fabric delete terminator`, the service has no terminator on that router, and its dials fail. The router
      still takes the terminator for established. It stays that way until the router loses its connection
      to the leader; an orderly transfer of leadership does not help. Editing the service's host configuration brings the
      terminator back.
    preconditions:
      - An operator or a script deletes a terminator that a router still hosts. No fault is needed.
    manual-delete: true
    source:
      - at: ziti/controller/internal/routes/terminator_router.go:95-97
        what: The API deletes the terminator like any other entity.
      - at: ziti/controller/network/router_messaging.go:76-76
        what: "`RouterMessaging` listens for created terminators only, so the router is not told."
      - at: ziti/controller/network/network.go:467-481
        what: Validation starts from the controller's own terminators, and so never finds one that is missing there.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:712-726
        what: "`NotifyOfCtrlChange` re-establishes terminators only after the connection to the leader was lost."
    facts: [{id: S03}]
    versions: In the versions between, the terminator stays away too, but any reconnect of the router brings it back.
    scenario: scenarios/suspects/S03-deleted-for-ever.txt
    shows: no-missing
    steps: Let an ER/T host a service, run `ziti fabric delete terminator ID`, and watch `ziti fabric list terminators`.
    seen: the terminator was missing for 13m51s, until there was a new leader.
    fix: >-
      Controllers tell the router of a delete that it has not asked for, and the router creates the terminator again. They
      keep the notice in their database until then, because the router may be away and the controller may restart. This also
      removes the outages of S04, S12, S16 and S42, in which a re-establishment fails to repair such a delete.
    drawback: >-
      It needs a new control message and stored state. An operator can then no longer take a terminator out of service by
      deleting it, so whether this is a bug is a question of design.
    upstream:
      - >-
        In edge#522, a maintainer left these terminators open to the REST API in case they needed manual cleanup. It does
        not discuss deleting one that is in use.
      - A search of the issues found no report of this symptom.

  - name: S04
    title: A validation request cancels the re-establishment of a terminator that is gone
    symptom: A terminator that was deleted by hand stays away even though its router has lost the leader and found it again.
    preconditions:
      - An operator deletes a terminator.
      - A controller that has not applied the delete yet validates it while the router waits to re-establish it.
    manual-delete: true
    source:
      - at: ziti/router/xgress_edge_tunnel/dialer.go:35-42
        what: "`IsTerminatorValid` marks the terminator as established because a controller has asked about it."
      - at: ziti/router/xgress_edge_tunnel/hosted.go:701-708
        what: After ten seconds, the router sends creates only for terminators that are still establishing.
    scenario: scenarios/suspects/S04-asked-is-not-told.txt
    shows: no-missing

  - name: S05
    title: Stale terminators stay if the leader dies before it has validated them
    symptom: >-
      After a router has restarted, each of its services has two terminators. An old one stays until a dial picks it, or until
      the router connects again to the leader or to the controller that created it. Such a dial deletes the terminator,
      and succeeds at its second attempt.
    preconditions:
      - A cluster, and a router that comes back with new terminator ids. Every restart of an ER/T does that (S06).
      - The leader dies after the router has connected and before the router has answered its validation, about a second.
      - The dead leader had created the terminators, and stays away.
    source:
      - at: ziti/controller/network/network.go:463-481
        what: A controller queues the validation of a router's terminators when that router connects, and only in memory.
      - at: ziti/controller/network/router_messaging.go:312-329
        what: >-
          A follower drops the queued validations of terminators that another controller has created. Nothing queues them
          again when it becomes the leader.
      - at: ziti/router/xgress_edge_tunnel/dialer.go:35-37
        what: The router answers only once its tunneler has started, which widens the window.
      - at: ziti/controller/network/routesender.go:169-177
        what: A dial that the router rejects deletes the stale terminator, which limits the harm.
    facts: [{id: S05}]
    scenario: scenarios/suspects/S05-forgotten-validation.txt
    shows: no-orphan
    steps: Restart an ER/T, kill the leader within a second of the router's return, and leave the leader dead.
    seen: five terminators outlived their router by 10m28s. They were deleted 19 seconds after the dead leader was back.
    fix: A controller that becomes the leader validates the terminators of every router that is connected to it.
    drawback: >-
      Every election then costs one validation for each terminator. A router that is connected only to followers is still
      not asked (S43). Saving the ids (S06) avoids this scenario, but not that of a router that has lost its disk.
    upstream:
      - fabric#76 introduced the validation when a router connects.
      - A search of the issues found no report of this case.

  - name: S06
    title: The terminator id cache is saved empty, so a restarted ER/T replaces all its terminators
    symptom: >-
      After every restart of an ER/T, all its terminators are deleted and created again under new ids. Each service is
      unreachable through that router for two more seconds, and costs two writes. If the validation is lost, the old
      terminators stay (S05).
    preconditions:
      - An ER/T that hosts a service restarts. No fault is needed.
    source:
      - at: ziti/tunnel/intercept/hosting.go:171-173
        what: The key of the cache is the service's id, a dot, and the terminator's index.
      - at: ziti/common/router_data_model.go:2035-2039
        what: >-
          When the data model is saved, an entry is kept only if its whole key is the id of a service. No key is, so every
          entry is dropped.
      - at: ziti/router/xgress_edge_tunnel/fabric.go:181-183
        what: After the restart, `HostService` finds no cached id and uses a random one.
    facts: [{id: S06}]
    scenario: scenarios/suspects/S06-unsaved-ids.txt
    trace-lines: absent
    shows: outage-ms
    steps: >-
      Note the ids in `ziti fabric list terminators`, wait until the ER/T has saved its data model, restart it, and list the
      terminators again.
    seen: at every restart of a router, a validation deleted its five terminators, and five with new ids were created.
    fix: >-
      When saving the cache, look up the part of the key before its last dot. Do not use the ids of another identity, or one that
      the router has denied to a controller. A controller drops a queued delete if the router confirms that
      terminator after all.
    drawback: >-
      If a router restarts while a removal is unanswered, and then hosts the service again, that removal can hit the new
      terminator.
    upstream:
      - ziti#2807 added the cache, so that a restart need not delete and recreate terminators.
      - >-
        The fix for ziti#3420, commit 67ee98c73cd299ce5c669315da0dd4cb14c414d7, added the index to the key and left the
        filter as it was.
      - A search of the issues found no report of the regression.

  - name: S09
    title: A terminator create that meets a change of leader is not retried for two to three minutes
    symptom: >-
      A service that an ER/T begins to host during a change of leader has no terminator for two to three minutes, although
      the cluster has a leader again within seconds. Since v2.1.0-pre2, the router logs
      `controller rejected create terminator, will retry on the next scan (in 2-3 minutes)`. v2.0.3 drops the refusal silently.
    preconditions:
      - A cluster.
      - >-
        A create reaches the leader while it transfers or loses leadership, or a follower forwards it to a leader that dies.
        A router that starts with many services is the
        likeliest to hit that window. A create during an upgrade, while the cluster is read-only, takes the same path.
    source:
      - at: ziti/controller/raft/raft.go:554-569
        what: >-
          Only `ErrNotLeader` and `ErrEnqueueTimeout` become retriable errors. `ErrLeadershipTransferInProgress` and
          `ErrLeadershipLost` pass through unchanged.
      - at: ziti/controller/raft/raft.go:462-469
        what: When a follower forwards the write, only a timeout becomes retriable. `channel closed` passes through too.
      - at: ziti/controller/handler_edge_ctrl/create_tunnel_terminator_v2.go:153-160
        what: The handler answers such an error as an internal error, not as busy.
      - &refused
        at: ziti/router/xgress_edge_tunnel/hosted.go:640-656
        what: The router does not requeue a create after any answer other than success or busy.
      - *scan
    facts: [{id: S09}]
    scenario: scenarios/suspects/S09-hand-over.txt
    versions: >-
      The terminator of a program can also come and go. A follower that lags answers that a committed create has failed, so the
      router ends the bind, and the program makes another.
    shows: reachable
    steps: Restart an ER/T that hosts many services, and kill the leader two seconds later.
    seen: >-
      a terminator came 2m56s late, after the error `channel closed`, which fits a follower's failed forward. The orderly
      transfer of the scenario below delayed no terminator in four trials.
    fix: >-
      Answer busy for both errors of raft, as for a cluster without a leader. Answer success if the leader has applied the
      write, and only the follower's wait for it has timed out. Let the router repeat a create after ten seconds if its write
      has failed for another reason.
    drawback: >-
      After `ErrLeadershipLost` the write may have been committed. The retry is safe because it carries the same terminator
      id. A busy answer is retried without a pause (S10).
    upstream:
      - >-
        ziti#4160, fixed by ziti#4162, describes the same symptom for a cluster without a leader. That fix covers
        `ClusterHasNoLeader` only; this is the remainder.

  - name: S10
    title: An ER/T repeats a create that is answered busy without a pause
    symptom: While a cluster has no leader, an ER/T repeats its creates as fast as the answers come back.
    preconditions:
      - An ER/T has a terminator to create, and its controller has no leader or is rate limited.
    source:
      - at: ziti/router/xgress_edge_tunnel/hosted.go:631-638
        what: A busy answer shrinks the limiter's window, which bounds concurrency but not the rate, and requeues at once.
    scenario: scenarios/stories/leaderless-minute.txt
    not-shown: The model has no fix to compare with.
    fix: Pause before the next attempt, as `scheduleRetryBackoff` does for the terminators of SDKs.

  - name: S11
    title: An ER/T retries a refused terminator removal without a pause, which floods the controllers during an upgrade
    symptom: >-
      While controllers of two versions are in the cluster, a router that has terminators to remove sends thousands of
      requests and logs `remove terminator failed` for each terminator in each of them. In the model, many routers that do so
      over slow links keep the leader too busy to accept any removal. The storm then sustains itself, the terminators stay,
      and creates wait behind the removals.
    preconditions:
      - A cluster that refuses writes. Every rolling upgrade has such a time.
      - An ER/T has terminators to remove then, because a service was edited or taken away.
    source:
      - at: ziti/controller/raft/raft.go:427-429
        what: With mixed versions, `Dispatch` fails at once.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:308-323
        what: The ER/T requeues every terminator of the failed batch. The error is no rate limit or timeout, so nothing backs off.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:457-463
        what: Requeueing puts the terminator straight back into the delete set.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:149-155
        what: The same turn of the loop sends that set again.
    facts: [{id: S11}]
    scenario: scenarios/suspects/S11-delete-storm.txt
    shows: no-storm
    steps: Take a hundred services from an ER/T, and upgrade one controller.
    seen: >-
      839,268 removals in 75 seconds, each refused with `In a readonly state: different versions detected in cluster`. The
      router's log grew by 663 MB. The storm ended when the last controller was upgraded.
    fix: A refused removal is repeated after five seconds, and `scanForRetries` leaves it alone meanwhile.
    drawback: >-
      The last terminators are then removed up to five seconds late. The fix ends the storm only. With or without it,
      refused creates wait for the scan (S09), so the scenario still leaves clients without service.
    upstream:
      - ziti#4156 reports the storm for SDK terminators under rate limiting. Its description names neither the ER/T nor upgrades.
      - >-
        Its fix, commit 444999bc5b03521078a657462b8ba1eb54c768c5, adds a backoff to `router/xgress_edge` only (S64).
        `--bug backoff` gives the ER/T a similar pause.

  - name: S12
    title: A follower confirms a create from its own stale row after the write has failed
    symptom: A router believes in a terminator that the controllers have deleted, and never creates it again.
    preconditions:
      - An operator deletes a terminator.
      - The router re-establishes it through a follower that has not applied the delete, and the forwarded write fails.
    manual-delete: true
    source:
      - at: ziti/controller/handler_edge_ctrl/create_tunnel_terminator_v2.go:145-152
        what: After any error, the handler reads its own database, and reports success if the terminator is there.
    versions: The handler for SDKs did the same until the fix of S32.
    scenario: scenarios/suspects/S12-stale-yes.txt
    shows: no-missing

  - name: S14
    title: A create of an ER/T that finds no controller waits for the next full minute
    symptom: A router is connected again, and its terminators come up to a minute later.
    preconditions:
      - A router has no controller at the moment of a create.
    source:
      - at: ziti/router/xgress_edge_tunnel/hosted.go:226-231
        what: A create that cannot be sent is requeued, but no timer is set.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:122-135
        what: The loop then sleeps until an unrelated event or its one-minute ticker.
    facts: [{id: S09}]
    versions: >-
      The scenario depends on the two seconds that a create waits since v2.1.0-pre2. The registry for SDKs had the same gap until
      the fix of S64, which wakes it every second.
    scenario: scenarios/suspects/S14-no-wake-up.txt
    shows: missing-ms
    steps: Restart an ER/T that hosts many services, and kill the leader two seconds later.
    seen: terminators came up to a minute late.
    fix: A failed attempt sets the timer of half a second that the settle window already uses.

  - name: S15
    title: A terminator create that is in flight when its controller dies is not retried for two to three minutes
    symptom: >-
      A service that an ER/T begins to host as the leader dies has no terminator for two to three minutes, although the
      cluster has a new leader within seconds. The router logs `sending create tunnel terminator v2 request`, and no error
      about that terminator.
    preconditions:
      - A control channel breaks, or its controller dies, between a create and its answer.
    source:
      - &unanswered
        at: ziti/router/xgress_edge_tunnel/hosted.go:569-583
        what: >-
          A create is handed to the channel with `TrySend`. Nothing waits for the answer, or reacts to the loss of that channel.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:690-699
        what: >-
          When a leader is back, `HandleReestablish` collects only terminators that are established. One whose create was
          lost is still establishing, and is skipped.
      - *scan
    facts: [{id: S09}]
    versions: The scenario is timed for the two seconds that a create waits since v2.1.0-pre2.
    scenario: scenarios/suspects/S15-lost-on-the-way.txt
    shows: reachable
    steps: Restart an ER/T that hosts many services, and kill the leader two seconds later.
    seen: a terminator came 2m48s late.
    fix: When a control channel is lost, requeue the creates that are waiting for an answer on that channel.
    drawback: >-
      Some of these creates have been committed, so the repeat is a wasted request. It is safe because it carries the same
      terminator id. A create that is queued on a channel that is already down needs a timeout instead (S34).
    upstream:
      - &timeout >-
        Before ziti#2806 (commit ec57c80ff75b00e420cbd2714efb114a586da8e8), the ER/T waited ten seconds for an answer and
        then retried with a backoff.
      - &silence >-
        ziti#4160 describes the same wait after a controller had not answered. Its fix makes that controller answer, and
        leaves the router as it was.

  - name: S16
    title: A router misses the return of the leader if its listener runs before the channel counts as connected
    symptom: >-
      A router reconnects to the leader and does not re-establish its terminators, so a deleted one stays away. It does
      so only at the next event of any channel, which may be hours later.
    preconditions:
      - The router's channel to the leader is closed and dialed anew, and a goroutine wins a race.
      - An operator has deleted a terminator.
    manual-delete: true
    source:
      - at: ziti/router/env/ctrls.go:484-489
        what: "The bind handler calls `Add`, which fires `ControllerAdded`, before `UnderlayAdded`."
      - at: ziti/common/ctrlchan/channel.go:313-349
        what: The channel counts as connected only after `UnderlayAdded`.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:712-726
        what: A listener that runs in between finds no leader connected, and ignores the event.
    scenario: scenarios/suspects/S16-unseen-leader.txt
    shows: no-missing

  - name: S18
    title: An edit of a router's default hosting cost replaces all its terminators
    symptom: Each such edit takes all services of the router away for two seconds. Edits of role attributes and tags do not.
    preconditions:
      - An operator edits the default hosting cost of a router's identity.
    source:
      - at: ziti/router/xgress_edge_tunnel/tunneler.go:169-175
        what: An updated identity removes every service and adds it again.
      - &settle
        at: ziti/router/xgress_edge_tunnel/hosted.go:196-203
        what: A new terminator waits two seconds before its first create, while removals are sent at once.
    facts: [{id: S31}]
    versions: &before Before, the new terminators come at once, after 0.04 to 0.5 seconds in the model.
    scenario: scenarios/suspects/S18-identity-edits.txt
    shows: outage-ms
    fixed-by: S31
    steps: Run `ziti edge update identity ROUTER --default-hosting-cost 5`.
    seen: the terminators were missing for 2.0 seconds after each edit.
    fix: &keep The router removes the old terminator only if the service is not hosted again within the two seconds.

  - name: S19
    title: A create that a lagging follower refuses is not retried for two to three minutes
    symptom: A new service has no terminator for two to three minutes, and a controller logs `service not found`.
    preconditions:
      - A router hears of a new service from one controller, and sends the create to another that has not applied it yet.
    source:
      - at: ziti/controller/handler_edge_ctrl/common_tunnel.go:207-217
        what: A controller looks the service up in its own database, and answers that it is invalid.
      - *refused
    scenario: scenarios/suspects/S19-ahead-of-its-controller.txt
    shows: reachable

  - name: S24
    title: Two router processes with one identity delete each other's terminators for ever
    symptom: >-
      All terminators of a router are deleted and created again about once a minute, and its services fail for up to a minute
      at a time. The controllers log `router already connected, but churn threshold met. replacing connection`.
    preconditions:
      - >-
        Two processes run with the same router identity, as when a virtual machine is restored while the old one still runs,
        or a container is copied with its keys. This is a misconfiguration. Between the takeovers, the controllers also log
        the error `router already connected and churn threshold not met`.
    source:
      - at: ziti/controller/handler_ctrl/connect.go:100-102
        what: A connection is protected by its age alone, one minute by default, however healthy it is.
      - at: ziti/controller/handler_ctrl/connect.go:136-144
        what: After that, the other process may displace it.
      - at: ziti/controller/network/network.go:463-481
        what: The controller asks the newcomer about all terminators of the identity.
      - at: ziti/controller/network/router_messaging.go:558-570
        what: It deletes those that the newcomer does not know. The first process reconnects, and creates them again.
    facts: [{id: S24}]
    scenario: scenarios/suspects/S24-twins.txt
    shows: no-spin
    steps: Copy the keys of an ER/T, and start a second process with them.
    seen: >-
      each of five services was created and deleted 18 to 24 times in 22 minutes, and was down for up to 65 seconds at a
      time. The routers caught 21 panics, from a nil pointer in `syncRequiredLinkStates`.
    fix: A controller refuses a new connection if it has heard from the established one within thirty seconds.
    drawback: >-
      The second process then wrongly believes that it has terminators. A router whose old connection is half open may have
      to wait for those thirty seconds.
    upstream:
      - >-
        The comment on `RouterConnectChurnLimit` says that the takeover is intended, and that the limit is there to keep a
        flapping router from tearing down a working channel.
      - edge#526 dealt with a second router process that made the first one count as offline.
      - A search of the issues found no report of the effect on terminators.

  - name: S27
    fixed-after: *pre2
    title: A repeated create leaks a slot of the rate limiter, and a timeout does not count as congestion
    symptom: After lost answers, a router can send fewer creates at a time, for up to a minute.
    preconditions:
      - A create is repeated while its earlier attempt has had no answer.
    source:
      - at: ziti/router/xgress_edge_tunnel/fabric.go:332-336
        what: The new attempt overwrites the control of the earlier one, which stays taken until it expires.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:301-306
        what: A removal that times out leaves the limiter's window as it is.
    facts: [{id: S27}]
    scenario: scenarios/suspects/S27-unnoticed-congestion.txt
    not-shown: The fix changes the router's limit in it. No scenario is known in which this bug alone does harm.
    fix: >-
      Both registries report the earlier attempt to the limiter as congestion, which frees its slot. They do the same for a
      create that succeeds only after 30 seconds, and for a removal that times out.
    upstream:
      - The fix of ziti#4155 began with SDKs. Commit d895239272ddd8a77ba70a52fc457bfb98e53765 extended it to the ER/T.

  - name: S29
    title: After every loss of the leader, a router repeats the creates that no controller validates
    symptom: With a flapping connection to the leader, a router repeats its creates, and followers write each to the log.
    deliberate: >-
      The router cannot know what was deleted while it had no leader, so it establishes its terminators again. It first
      waits for validations, and spares the terminators that they confirm.
    preconditions:
      - A router's connection to the leader breaks repeatedly.
    source:
      - at: ziti/router/xgress_edge_tunnel/hosted.go:690-708
        what: Every terminator that no controller validates within ten seconds is created again.
      - at: ziti/router/xgress_edge_tunnel/dialer.go:35-42
        what: A validation marks its terminator as established, which spares it.
      - at: ziti/controller/handler_edge_ctrl/create_tunnel_terminator_v2.go:199-207
        what: Only a leader that has caught up answers for an existing terminator without a write.
    scenario: scenarios/suspects/S29-flapping-leader.txt
    not-shown: The model has no fix to compare with.

  - name: S30
    title: Removals of an ER/T that found no controller sleep on after it is back
    symptom: Terminators of services that were taken away stay for up to a minute after the router has reconnected.
    preconditions:
      - A router has terminators to remove while it has no controller.
    source:
      - at: ziti/router/env/ctrls.go:841-854
        what: "`AnyValidCtrlChannel` polls with a delay that doubles up to a minute, and no reconnect wakes it."
      - at: ziti/router/xgress_edge_tunnel/hosted.go:365-371
        what: A batch of removals waits there.
    versions: The registry for SDKs did the same until the fix of S66.
    scenario: scenarios/suspects/S30-sleeping-deletes.txt
    shows: orphan-ms

  - name: S31
    title: An edit of a service's configuration takes its terminators away for two seconds
    symptom: After each edit of a hosted service's configuration, its dials fail for two seconds.
    preconditions:
      - An operator edits the configuration of a service that an ER/T hosts. No fault is needed.
    source:
      - at: ziti/tunnel/intercept/svcpoll.go:161-166
        what: A changed service is removed and added again.
      - at: ziti/router/xgress_edge_tunnel/fabric.go:366-375
        what: Closing the terminator forgets its id, and queues its removal.
      - *settle
    facts: [{id: S31}]
    versions: *before
    scenario: scenarios/suspects/S31-edit-gap.txt
    shows: outage-ms
    steps: Edit the service's host configuration, or run `ziti edge update identity ROUTER --default-hosting-cost 5`.
    seen: the terminators were missing for 2.0 seconds after each edit.
    fix: *keep
    upstream:
      - ziti#4194 added the two seconds as a stopgap for ziti#4193.

  - name: S32
    fixed-after: *pre2
    title: A follower confirms an SDK's terminator from its own stale row
    symptom: A program believes that it hosts, while the controllers have deleted its terminator.
    preconditions:
      - An operator deletes the terminator of a program.
      - The router re-establishes it through a follower that has not applied the delete.
    manual-delete: true
    source:
      - at: ziti/controller/handler_edge_ctrl/create_terminator_v2.go:103-108
        what: Any controller that finds the terminator in its own database answers without a write.
      - at: ziti/controller/handler_edge_ctrl/create_tunnel_terminator_v2.go:118-119
        what: The handler for the ER/T does that only on the leader.
    facts: [{id: S32}]
    scenario: scenarios/suspects/S32-a-followers-word.txt
    shows: no-missing
    fix: >-
      Unless it is a leader that has caught up, the controller writes an update before it confirms (`applyToExisting`). If the
      terminator is gone, the update fails.
    drawback: The router treats that failure like any other, so the terminator comes back only with its next scan (S68).

  - name: S33
    title: An ER/T hosts a service two to three minutes late if its edge router policies come after the bind policy
    symptom: >-
      All policies are in place, and the service has no terminator for another two to three minutes. Since v2.1.0-pre2, the
      router logs `controller rejected create terminator, will retry on the next scan (in 2-3 minutes)`. v2.0.3 drops the
      refusal silently. Creating the bind policy last avoids the delay.
    preconditions:
      - >-
        An ER/T gets bind access to a service more than two seconds before the edge router policy or the service edge router
        policy that it needs. No fault is needed, and one controller is enough.
    source:
      - at: ziti/router/xgress_edge_tunnel/hosted.go:43-53
        what: The router cannot see those policies, so it waits a fixed two seconds and then sends the create.
      - at: ziti/controller/handler_edge_ctrl/create_tunnel_terminator_v2.go:101-107
        what: The controller refuses it while a policy is missing.
      - *refused
      - *scan
    facts: [{id: S09}]
    versions: Before v2.1.0-pre2, any delay between the policies is enough.
    scenario: scenarios/suspects/S33-allowed-too-late.txt
    shows: reachable
    steps: >-
      Create a service with a host configuration and a bind policy for an ER/T. Five seconds later, create its service edge
      router policy, and watch `ziti fabric list terminators`.
    fix: If a create was denied for lack of an edge router policy, repeat it every ten seconds.
    drawback: >-
      A lasting misconfiguration then costs one refused request for each service every ten seconds, and as many warnings.
      Putting the policies into the router data model, as OpenZiti plans, would need no polling.
    upstream:
      - >-
        This is known. ziti#4193 reports it, and was closed by ziti#4194, which added the two seconds as a stopgap until the
        router data model has these policies. This report measures what the stopgap leaves.

  - name: S34
    title: A terminator create has no timeout, so one that is never answered waits two to three minutes
    symptom: >-
      A router has been connected again for a minute or more, and a service that it began to host while the controller was away
      still has no terminator. The router logs `sending create tunnel terminator v2 request`, and no error about that
      terminator.
    preconditions:
      - A router sends a create while its control channel has lost its connection, but is still registered.
      - That channel is closed before it reconnects, which discards its queue.
    source:
      - at: ziti/router/env/ctrls.go:805-818
        what: "`GetModelUpdateCtrlChannel` returns a channel even if none is connected."
      - *unanswered
      - *scan
    facts: [{id: S09}]
    scenario: scenarios/suspects/S34-unanswered-create.txt
    undrawn: >-
      The first create has no arrow, because it never leaves the router. It is queued two seconds after the router gets the
      service, and is discarded with the old channel.
    shows: reachable
    steps: >-
      Give an ER/T a new service, and kill its only controller a second later. Start the controller again after a minute.
    fix: >-
      Repeat a create that has had no answer for fifteen seconds, and send no remove in the five seconds after that. Let
      the leader drop such a copy while the first is still in its log. Set a timer for a remove that waits for a create.
    drawback: >-
      A controller that is merely slow gets each create again every fifteen seconds, with the same terminator id. A copy
      that is more than five seconds slower than a remove brings the terminator back, until a validation finds it.
    upstream:
      - *timeout
      - *silence

  - name: S35
    title: A leader that lags resets a router to an older data model
    symptom: >-
      A router hosts a service again for a moment after it was taken away. It also gets each later edit a second time, as
      the leader applies it, and replaces its terminators again for each.
    preconditions:
      - A router has heard of a change from a follower, and then subscribes at a leader that has not applied it yet.
    source:
      - at: ziti/controller/sync_strats/rtx.go:301-308
        what: The leader sends its full, older state to a router whose index is ahead of its own.
    scenario: scenarios/suspects/S35-older-policies.txt
    shows: session-reads
    fix: Do not reset a router while the leader's own log has entries up to the router's index that it has not applied.

  - name: S36
    title: A router that starts without its terminator ids has its terminators deleted before their replacements exist
    symptom: >-
      A router is back, and for two seconds its services have no terminator at all, although no policy has changed. If the
      new creates meet another fault, that becomes minutes (S09, S15, S34).
    preconditions:
      - >-
        An ER/T starts without its saved data model, as a container without a volume does. Until S06 is fixed, every restart
        is such a start.
    source:
      - at: ziti/router/xgress_edge_tunnel/fabric.go:181-183
        what: Without a cached id, a terminator gets a random one.
      - at: ziti/router/xgress_edge_tunnel/dialer.go:35-42
        what: The router denies the old id as soon as its tunneler has started.
      - at: ziti/controller/network/router_messaging.go:558-570
        what: The controller then deletes the old terminator.
      - *settle
    facts: [{id: S31}]
    versions: Older versions replace the terminators too, but send the creates at once.
    scenario: scenarios/suspects/S36-lost-ids.txt
    shows: linearizable
    steps: >-
      Stop an ER/T, delete its saved data model, and start it again. Meanwhile run `ziti fabric list terminators` twice a
      second.
    fix: >-
      Derive a terminator's id from the router, the service and the index, unless the cache has one. If a delete of the id may
      still take effect, because the router has denied it or has a removal under way, use a random id. A controller that asks
      about a terminator says what it is for, and which version of the data model calls for it. The router denies no id
      before it has that version, and after a start takes over the id that it is asked about. Its first creates fail if the
      terminator has a row with another id, which it then takes over too, or if no policy calls for it. A controller drops
      a queued delete if the router confirms that terminator after all, asks again if the delete has to wait, and tells the
      router of each delete.
    drawback: >-
      A router cannot tell its first start from one without its disk, so the first creates of every start are conditional.
      It has to save the ids that it has denied, and forgets at a restart which requests it has sent. If a paused or
      lagging controller carries one out late, clients can still see the terminator replaced, or miss it until the router
      has created it again. Only a generation in each request, as the reference has, rules that out.
    upstream:
      - ziti#2807 added the id cache for the same purpose. It needs the router's disk.
      - ziti#4194 added the two seconds as a stopgap for ziti#4193.

  - name: S37
    title: An ER/T repeats a removal for ever if its answer takes longer than the request timeout
    symptom: A router keeps asking to remove a terminator that is long gone.
    preconditions:
      - Every round trip of a removal takes longer than the router's request timeout. The scenario lowers that to a second.
    source:
      - at: ziti/router/xgress_edge_tunnel/hosted.go:371-374
        what: The router waits for the answer only until the timeout.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:308-323
        what: It then requeues the removal, with the same timeout.
    scenario: scenarios/suspects/S37-late-answer.txt
    shows: no-stuck
    fix: >-
      Let the answer to a removal count even if it comes after the timeout. Let the leader drop a repeated removal while
      the first is still in its log, since the copies would keep a slow leader behind.
    upstream:
      - The fix of ziti#4156 has made removals asynchronous, but only those of SDK terminators (S66).

  - name: S38
    title: A router's rate limiter stays narrow long after the controllers were busy
    symptom: After a few seconds without a leader, a router with many services needs minutes to create their terminators.
    preconditions:
      - Many creates are answered busy, and writes are slow. The scenario has 200 services, and 400 ms between controllers.
    source:
      - at: ziti/controller/command/rate_limiter.go:665-691
        what: Busy answers shrink the window.
      - at: ziti/controller/command/rate_limiter.go:651-662
        what: It grows again only with the number of successes, which a narrow window keeps low.
    scenario: scenarios/suspects/S38-narrow-window.txt
    shows: reachable

  - name: S39
    title: A controller drops data model changes that wait for a full send queue
    withdrawn: Only an earlier model dropped a change after five seconds. OpenZiti waits for room in the queue.
    preconditions:
      - A router's connection stalls while more changes are made than its send queue holds.
    source:
      - at: ziti/controller/sync_strats/rtx.go:271-298
        what: A change is sent without a timeout, and a failed send leads to a full state.
      - at: channel/senders.go:108-126
        what: Without a timeout, `Send` blocks until there is room or the channel closes.
    scenario: scenarios/suspects/S39-dropped-changes.txt

  - name: S40
    title: A program never hosts if the controller that it asks is not connected to its router
    symptom: A program with an SDK runs without a terminator, although its router is online at the other controllers.
    preconditions:
      - A cluster in which the program's controller has no channel to the program's router, for as long as that lasts.
    source:
      - at: ziti/controller/internal/routes/session_api_model.go:159-170
        what: The addresses of a session's routers come from this controller's own state of each router.
      - at: ziti/controller/sync_strats/sync_instant.go:322-324
        what: That state exists only for routers that are connected to it.
      - at: sdk-golang/ziti/ziti.go:2969-2975
        what: The SDK dials only the addresses in its session.
    scenario: scenarios/suspects/S40-unlisted-router.txt
    shows: no-missing

  - name: S41
    title: sdk-golang repeats a refused bind without a pause
    symptom: A program sends its router dozens of binds a second.
    preconditions:
      - A program hosts with sdk-golang, and its router has no controller.
    source:
      - at: ziti/router/xgress_edge/listener.go:1345-1352
        what: The router refuses the bind at once.
      - at: sdk-golang/ziti/ziti.go:3137-3152
        what: The SDK reacts to a failed listen by calling `makeMoreListeners` right away.
    scenario: scenarios/suspects/S41-bind-storm.txt
    shows: no-storm

  - name: S42
    title: A leader whose database is out of date confirms a terminator that is gone
    symptom: A router believes in a terminator that the controllers have deleted, and never creates it again.
    preconditions:
      - An operator deletes a terminator.
      - >-
        The router asks for it again at a leader that has passed its barrier, but has not applied the delete. That leader has
        been deposed and does not know it yet, or it applies its log late.
    manual-delete: true
    source:
      - at: ziti/controller/raft/raft.go:317-326
        what: "`IsLeaderAndCaughtUp` vouches only for what was committed when the term began."
      - at: ziti/controller/handler_edge_ctrl/create_tunnel_terminator_v2.go:199-207
        what: Such a leader answers an ER/T from its own database.
      - at: ziti/controller/handler_edge_ctrl/create_terminator_v2.go:224-235
        what: It does the same for the terminator of an SDK whose values are unchanged.
    scenario: scenarios/suspects/S42-deposed-leader.txt
    shows: linearizable
    upstream:
      - The comments at both places accept the window of a change of leader.

  - name: S43
    title: Nobody validates the terminators of a router that is connected only to followers
    symptom: A service has a stale terminator beside its new one.
    preconditions:
      - A router comes back with new ids, and reaches neither the leader nor the controller that created its terminators.
    source:
      - at: ziti/controller/network/router_messaging.go:312-329
        what: A follower drops the validations of terminators that another controller has created.
    scenario: scenarios/suspects/S43-only-followers.txt
    shows: no-orphan

  - name: S44
    title: sdk-golang does not listen again when bind access returns
    symptom: A program that has lost its bind permission for a few seconds never hosts again.
    preconditions:
      - A program hosts with sdk-golang and loses bind access for a moment.
      - The application does not call `Listen` again when its listener is closed. Tunnelers do.
    source:
      - at: sdk-golang/ziti/ziti.go:3005-3014
        what: The SDK deliberately closes the listener when access is lost, and leaves the rest to the application.
    scenario: scenarios/suspects/S44-ended-listener.txt
    shows: no-missing

  - name: S45
    title: Late copies of a forwarded create bring a deleted terminator back
    symptom: A terminator that was deleted comes back, and is deleted again.
    preconditions:
      - The leader applies so slowly that a follower's writes occupy all its 64 workers, and further ones wait.
      - The terminator is deleted while repeats of its create are still queued.
    source:
      - at: ziti/controller/raft/raft.go:461-468
        what: A follower gives up after five seconds and answers busy, so the router repeats the create.
      - at: ziti/controller/handler_peer_ctrl/command.go:137-150
        what: The leader applies every queued write, however long it has waited.
    scenario: scenarios/suspects/S45-copies-despite-backoff.txt
    shows: linearizable

  - name: S46
    fixed-after: *pre2
    title: A router ignores the leader after a restarted follower has sent a higher index
    symptom: >-
      A router knows no leader, and sends its creates to any controller. If that one is behind, a new service has no
      terminator for minutes.
    preconditions:
      - A follower has restarted, and a router hears from it before it hears from the leader.
      - For an outage, the controller that the router asks has not applied the service yet.
    source:
      - at: ziti/controller/raft/fsm.go:197-202
        what: After a restart, the list of members carries the last applied index, not that of the last change of members.
      - at: ziti/router/handler_ctrl/update_ctrl_addresses.go:110-113
        what: The router believes a leader only if its index is at least the highest that the router has seen.
    facts: [{id: S46}]
    scenario: scenarios/suspects/S46-ignored-leader.txt
    shows: reachable
    fix: >-
      Only a leader's list sets the index that a router compares with (`applyLeaderList`), and the raft term decides who leads.
      A list that a controller has loaded from its database has no index.

  - name: S47
    title: A program keeps asking a controller that was removed from the cluster
    symptom: A program with ziti-sdk-c never hears of later changes, and so does not host a service that it is given.
    preconditions:
      - The program's controller is removed from the cluster, and keeps running.
    source:
      - at: ziti/controller/raft/member.go:315-330
        what: A removal changes only raft's configuration, so the removed controller goes on serving its old database.
      - at: ziti-sdk-c/library/ziti_ctrl.c:168-190
        what: The SDK turns to another controller only when a request gets no response.
    scenario: scenarios/suspects/S47-removed-controller.txt
    shows: no-missing

  - name: S48
    title: A router cannot create a terminator whose legacy session is from a removed controller
    withdrawn: >-
      OpenZiti does not support legacy sessions in a cluster, and a real router closes such a program's connection within a
      minute. Only an earlier model repeated the create for ever.
    preconditions:
      - A program has a legacy session in a cluster, and the controller that issued it is removed.
    source:
      - at: ziti/router/state/token.go:169-172
        what: The create for a legacy session goes only to its issuer.
    scenario: scenarios/suspects/S48-removed-issuer.txt

  - name: S49
    title: ziti-sdk-c may wait more than two minutes before it dials a router that is back
    symptom: >-
      A router is back, and a program that hosts through it has no terminator for up to 160 seconds. A program that starts
      while its controllers are down waits as long for its next login, and up to a minute with sdk-golang.
    deliberate: The SDK backs off exponentially, and a comment in its source states the limit of 160 seconds.
    preconditions:
      - A program hosts with ziti-sdk-c, its router is away for about a minute, and the program dials no service meanwhile.
    source:
      - at: ziti-sdk-c/library/channel.c:974-985
        what: The pause before a reconnect is random, and its limit doubles with each attempt.
      - at: ziti-sdk-c/library/channel.c:37-38
        what: These constants set the limit.
    scenario: scenarios/suspects/S49-slow-redial.txt
    shows: reachable

  - name: S50
    title: Forwarded writes time out in the leader's queue for ever
    withdrawn: The scenario needs a single worker. With the 64 that each follower has, it converges.
    preconditions:
      - The leader has one worker for forwarded writes, and its queue takes longer than five seconds.
    source:
      - at: ziti/controller/handler_peer_ctrl/command.go:33-39
        what: The pool has 64 workers, which no configuration changes.
    scenario: scenarios/suspects/S50-standing-queue.txt

  - name: S51
    title: A router removes the terminator of a silent program, and does not tell it
    symptom: A program that was suspended believes that it hosts, and has no terminator.
    preconditions:
      - A router inspects a program's bind, and the program answers nothing for ten minutes while its connection stays open.
    source:
      - at: ziti/router/xgress_edge/hosted.go:915-926
        what: The router removes the terminator, but closes neither the bind nor the connection.
    scenario: scenarios/suspects/S51-silent-after-bind.txt
    shows: no-missing

  - name: S52
    title: A router keeps sending its creates to a controller that is cut off from the leader
    symptom: A router keeps repeating a create, and hosts nothing, although another controller would forward it.
    preconditions:
      - A partition separates both a router and its most responsive controller from the leader.
      - The router is also connected to a follower that reaches the leader.
    source:
      - at: ziti/router/env/ctrls.go:805-818
        what: Without the leader, the router chooses by heartbeats alone, which a controller without a leader answers too.
      - at: ziti/controller/handler_edge_ctrl/create_tunnel_terminator_v2.go:153-158
        what: That controller answers that it is busy.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:631-638
        what: The router queues the create again at once, and chooses the same controller.
      - at: ziti/router/xgress_edge/hosted.go:1222-1230
        what: For the terminator of a program it pauses for up to 30 seconds, and then chooses the same controller too.
    scenario: scenarios/suspects/S52-cut-off-controller.txt
    shows: reachable

  - name: S53
    title: A router forgets a program's terminator when its repeated create is refused, and does not remove it
    symptom: A program has two terminators on one router. The old one stays until a dial or a validation finds it.
    preconditions:
      - >-
        The service has lost its service edge router policy for a while. If the program's identity loses its edge router
        policy instead, ziti-sdk-c closes the connection, and the router removes the terminator.
      - >-
        Meanwhile the program's router repeats a create that has been written, as after a reconnect or when the answer was
        lost.
    source:
      - at: ziti/router/xgress_edge/hosted.go:1252-1262
        what: After the refusal, the router closes the terminator with `notifyCtrl` false, as if it had never been created.
    scenario: scenarios/suspects/S53-refused-confirmation.txt
    shows: no-orphan

  - name: S54
    title: A controller that has not seen a new permission keeps refusing it, and nobody asks another
    symptom: A program does not host a service that it has been given, for as long as one controller lags or is cut off.
    preconditions:
      - The controller that the program or its router asks lags or cannot reach the leader, and still answers.
      - Meanwhile the program gets the permission to host.
    source:
      - at: ziti/controller/model/session_manager.go:163-178
        what: The controller decides from its own database, whether or not it has a leader.
      - at: ziti-sdk-c/library/ziti_ctrl.c:168-190
        what: The SDK turns to another controller only when a request gets no response.
    fix: >-
      A controller that lags or has no leader answers that it is busy. A follower gives that answer to an SDK too, if the SDK can
      turn to the leader.
    drawback: The request of an SDK has to name the controllers that it knows, which the model takes from the scenario.
    scenario: scenarios/suspects/S54-stale-refusal.txt
    shows: reachable

  - name: S55
    title: When one program loses its bind policy, its router closes the terminators of every program for that service
    symptom: >-
      Programs that may still host are told "bind access lost", and their circuits end. Those with sdk-golang or
      ziti-sdk-c bind again. One with ziti-sdk-jvm hosts no more.
    preconditions:
      - Several identities host one service through the same router, which has OpenZiti 2.0 or later.
      - One of them loses its bind policy. Its kind of login does not matter.
    source:
      - at: ziti/router/xgress_edge/listener.go:1373-1380
        what: Only the check of access needs an OIDC login. `checkForStateListener` watches the policies of every bind.
      - at: ziti/router/xgress_edge/listener.go:698-709
        what: "`handleBindAccessLost` belongs to one connection, but closes all that `getTerminatorsForService` returns."
      - at: ziti/router/xgress_edge/hosted.go:1389-1397
        what: That function compares only the service. `getTerminatorsForConn`, below it, has the missing comparison.
    scenario: scenarios/suspects/S55-revoked-neighbour.txt
    shows: no-missing

  - name: S56
    title: A router repeats a forwarded create that has timed out, and so keeps a slow leader behind
    symptom: >-
      A program never hears that it hosts, gives its bind up after a minute, and binds again. Clients cannot reach its service
      for as long as the leader is slow, although the leader could apply each write within the timeout.
    preconditions:
      - The leader needs seconds for each entry, and has a few entries to apply.
      - A router sends its creates to a follower.
    source:
      - at: ziti/controller/raft/raft.go:462-468
        what: A follower reports a forwarded write that has timed out as too many updates. The leader still applies it.
      - at: ziti/router/xgress_edge/hosted.go:1222-1230
        what: The router repeats a create that is answered busy after a backoff, which adds another entry to the log.
    scenario: scenarios/suspects/S56-repeated-forward.txt
    shows: reachable
    fix: While the leader stays the same, let a follower wait for the answer to a router's write. The leader answers each write that it drops.
    drawback: A router hears nothing while the leader is slow, and repeats its create only if that has a timeout of its own (S34).

  - name: S57
    title: A validation establishes a program's terminator, and the program is not told
    symptom: >-
      A program logs `listener was not established in time, closing` a minute after its bind, although the terminator exists
      and clients reach it. It binds again, and its service has no terminator meanwhile.
    preconditions:
      - A controller creates a program's terminator, and the answer is lost, as when the router's connection closes.
      - A controller then validates that terminator, as it does for each new one.
    source:
      - at: ziti/router/xgress_edge/dialer.go:48-50
        what: "`InspectTerminator` marks the terminator as established, so the router never repeats the create."
      - at: ziti/router/xgress_edge/hosted.go:1267-1275
        what: For a new terminator, only the answer to a create makes the router tell the program.
      - at: sdk-golang/ziti/edge/network/listener.go:380-400
        what: The program closes a listener that has not been confirmed within a minute.
    scenario: scenarios/suspects/S57-unconfirmed-bind.txt
    shows: linearizable
    fix: Call `NotifyEstablished` when a validation establishes a terminator whose program has not been told yet.
    drawback: >-
      A controller that lags may validate a terminator that is gone (S04), and the program then believes that it hosts.
      The fixes of S04 and S34 together avoid that, and remove this bug too.

  - name: S58
    fixed-after: *pre2
    title: A follower's old list of members makes a router drop the leader
    symptom: A router closes its channel to a controller that is a member of the cluster, and may be its leader.
    preconditions:
      - A follower has a list of members that lacks a controller which has joined since.
      - The router accepts that list, because it has seen no index yet, or only lower ones (S46).
    source:
      - at: ziti/router/handler_ctrl/update_ctrl_addresses.go:77-97
        what: >-
          To use only a follower's additions, the router adds its own controllers to a set. But it then filters the follower's
          list by that set, and so gets the same list again.
      - at: ziti/router/handler_ctrl/update_ctrl_addresses.go:99-102
        what: That list replaces the router's.
    facts: [{id: S58}]
    scenario: scenarios/suspects/S58-dropped-leader.txt
    shows: reachable
    fix: Only a leader's list with a newer index removes controllers. Any other is merged with what the router has.

  - name: S59
    fixed-after: *pre2
    title: A router never dials a standalone controller again after thirty silent seconds
    symptom: >-
      A controller is back, and its routers stay offline until they are restarted. They log
      `controller is no longer known, not reconnecting`.
    preconditions:
      - A controller that runs without raft answers no heartbeat for thirty seconds, as during a long restart.
    source:
      - at: ziti/router/env/ctrl.go:160-168
        what: The router closes a silent channel, which would otherwise have reconnected by itself.
      - at: ziti/router/env/ctrls.go:582-586
        what: It dials again only a controller from a list of members, and a standalone controller sends no such list.
    facts: [{id: S59}]
    versions: The fix of ziti#4247 caused it.
    scenario: scenarios/suspects/S59-never-redialled.txt
    shows: reachable
    fix: >-
      After thirty silent seconds the channel reconnects, and it is closed only after thirty more. Until a leader has sent a list,
      the router also remembers the address at which it has reached each controller.

  - name: S60
    fixed-after: *pre2
    title: A controller that has started from a snapshot sends an old list of members
    symptom: Routers drop controllers that are members of the cluster, which can include the leader that has sent the list.
    preconditions:
      - A controller gets a change of members only as part of a snapshot, and restarts.
      - It then becomes the leader.
    source:
      - at: ziti/controller/raft/fsm.go:174-204
        what: At its start, the controller takes the members from its database, and labels them with the last applied index.
      - at: ziti/controller/raft/fsm.go:253-258
        what: It asks raft for the members only if it has no such list.
      - at: ziti/router/handler_ctrl/update_ctrl_addresses.go:99-102
        what: A leader's list with a higher index replaces the router's.
    facts: [{id: S60}]
    scenario: scenarios/suspects/S60-members-of-a-snapshot.txt
    shows: reachable
    fix: >-
      At its start, a controller adopts raft's latest configuration, or waits until that is committed (`syncFsmConfiguration`). A
      router only adds from a leader's list that lacks its sender.

  - name: S61
    fixed-after: *pre2
    title: A bind that takes over a terminator loses a create that has not been sent yet
    symptom: A program is told that it hosts, and has no terminator until the router's next scan.
    preconditions:
      - The create of a program's terminator waits in the router, as it does for the rate limiter.
      - The program binds again with the same listener id.
    source:
      - at: ziti/router/xgress_edge/hosted.go:1215-1228
        what: The new bind takes the id and the state of the old one, which is marked as deleting.
      - at: ziti/router/xgress_edge/hosted.go:155-158
        what: The queue of creates still has the old one, and drops it.
      - at: ziti/router/xgress_edge/listener.go:1475-1490
        what: After a takeover, the router confirms the bind and queues no create.
    facts: [{id: S61}]
    scenario: scenarios/suspects/S61-lost-in-takeover.txt
    shows: reachable
    fix: A takeover queues the create of a terminator that is not established, unless one is outstanding (`reconcileCreate`).

  - name: S62
    formerly: [S08]
    fixed-after: *pre2
    title: A removal overtakes the create of its terminator, or drops out of the queue
    symptom: A terminator that nobody hosts stays until a validation or the router's next scan finds it.
    preconditions:
      - A service is taken away, or a program ends, while the create of its terminator has no answer yet.
    source:
      - at: ziti/router/xgress_edge_tunnel/hosted.go:462-466
        what: Queueing a removal clears the mark of the outstanding create, so the removal is sent at once.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:240-256
        what: If the mark is set, the removal is skipped, but has already left the queue.
      - at: ziti/router/xgress_edge/hosted.go:196-212
        what: The registry for SDKs does the same.
    facts: [{id: S62}]
    scenario: scenarios/suspects/S62-overtaken-create.txt
    shows: no-orphan
    fix: In both registries, a removal stays queued, and waits up to 30 seconds for the answer to the latest create.

  - name: S63
    fixed-after: *pre2
    title: A controller keeps choosing a terminator that is being removed
    symptom: Dials of a service fail although it has another terminator that works.
    preconditions:
      - A hosting program has gone, and the removal of its terminator is slow or refused.
    source:
      - at: ziti/router/xgress_edge/dialer.go:104-112
        what: The router dials any terminator that it has registered. That fails with a generic error if the program has gone.
      - at: ziti/router/xgress_edge_tunnel/dialer.go:52-63
        what: An ER/T even serves a dial for a terminator that it is removing.
      - at: ziti/controller/network/network.go:874-912
        what: "`selectPath` considers every terminator whose router is connected."
    facts: [{id: S63}]
    scenario: scenarios/suspects/S63-closing-terminator.txt
    shows: reachable
    fix: >-
      The router answers that the terminator is unusable. For a minute, the controller that gets this answer chooses it only if
      there is no other.

  - name: S64
    formerly: [S10, S11]
    fixed-after: *pre2
    title: A router retries the refused requests for SDK terminators without a pause
    symptom: While a cluster refuses writes, a router whose programs have ended sends thousands of removals.
    preconditions:
      - A cluster that refuses writes, as in every rolling upgrade, or whose rate limiter is full.
      - A hosting program ends or begins meanwhile.
    source:
      - at: ziti/router/xgress_edge/hosted.go:257-268
        what: The router requeues every terminator of a failed batch of removals at once.
      - at: ziti/router/xgress_edge/hosted.go:897-904
        what: It does the same with a create that is answered busy.
    facts: [{id: S64}]
    scenario: scenarios/suspects/S64-program-storm.txt
    shows: no-storm
    fix: Each refusal doubles the pause before the next attempt for that terminator, from one second up to 30, with jitter.

  - name: S65
    formerly: [S42]
    fixed-after: *pre2
    title: A new leader that lags confirms a terminator that is gone
    symptom: A router believes in a terminator that the controllers have deleted, and never creates it again.
    preconditions:
      - An operator deletes a terminator.
      - A controller that has not applied the delete becomes the leader, and still lags when the router asks eleven seconds later.
    manual-delete: true
    source:
      - at: ziti/controller/handler_edge_ctrl/create_tunnel_terminator_v2.go:199-207
        what: The leader answers from its own database, without waiting until it has applied its log.
    facts: [{id: S65}]
    scenario: scenarios/suspects/S65-leader-behind.txt
    shows: linearizable
    fix: A new leader answers from its own database only after a raft barrier (`IsLeaderAndCaughtUp`). Until then it writes.

  - name: S66
    formerly: [S37]
    fixed-after: *pre2
    title: A router repeats the removal of an SDK terminator for ever if its answer takes longer than the request timeout
    symptom: A router keeps asking to remove the terminator of a program that is long gone.
    preconditions:
      - Every round trip of a removal takes longer than the router's request timeout.
    source:
      - at: ziti/router/xgress_edge/hosted.go:315-324
        what: The router asks any controller, and waits for the answer only until the timeout.
      - at: ziti/router/xgress_edge/hosted.go:257-268
        what: It then requeues the removal, with the same timeout.
    facts: [{id: S66}]
    scenario: scenarios/suspects/S66-late-answer-to-program.txt
    shows: no-stuck
    fix: The removal goes to the leader, and has no timeout (`removeTerminatorsV2`).

  - name: S67
    title: The removal of an SDK terminator that is lost with its channel is not retried for two to three minutes
    symptom: >-
      The terminator of a program that has ended stays for minutes, although the cluster has a new leader within seconds. For up to
      a minute the request also keeps its slot of the router's rate limiter, which can delay creates.
    preconditions:
      - A control channel breaks, or its controller dies, between a removal and its answer.
    source:
      - at: ziti/router/xgress_edge/hosted.go:398-419
        what: A removal is sent without a timeout, and the router does not record on which channel.
      - at: ziti/router/xgress_edge/hosted.go:966-983
        what: Only `scanForRetries` repeats it, once it is two minutes old.
    facts: [{id: S67}]
    versions: It came with the fix of S66. Before, the router asked again after five seconds.
    scenario: scenarios/suspects/S67-lost-removal.txt
    shows: reachable
    fix: When a control channel is lost, requeue the removals that are waiting for an answer on that channel.

  - name: S68
    title: A create that a lagging follower turns into an update is not retried for two to three minutes
    symptom: A program whose terminator was deleted gets it back minutes after its router has asked for it again.
    preconditions:
      - An operator deletes the terminator of a program.
      - The router re-establishes it through a follower that has not applied the delete.
    manual-delete: true
    source:
      - at: ziti/controller/handler_edge_ctrl/create_terminator_v2.go:105-109
        what: A controller that has the terminator writes an update instead of a create.
      - at: ziti/controller/handler_edge_ctrl/create_terminator_v2.go:208-217
        what: That update fails because the terminator is gone, and is answered as an internal error.
      - &counted
        at: ziti/router/xgress_edge/hosted.go:1237-1251
        what: The router leaves such a create to its scan, and ends the bind at the third refusal.
    facts: [{id: S68}]
    versions: It came with the fix of S32. Before, the terminator did not come back at all.
    scenario: scenarios/suspects/S68-failed-update.txt
    shows: reachable
    fix: If the update finds no terminator, create it.

  - name: S69
    title: A follower of a read-only cluster refuses to confirm an SDK terminator that exists
    symptom: >-
      During a long upgrade, a router ends a bind that works. The program cannot get another terminator until the cluster accepts
      writes again, and the old one stays.
    preconditions:
      - A cluster refuses writes for several minutes, as while it has controllers of two versions.
      - A router re-establishes a program's terminator through a follower meanwhile, and no validation confirms it.
    source:
      - at: ziti/controller/handler_edge_ctrl/create_terminator_v2.go:228-244
        what: A follower writes an update even if no value has changed.
      - at: ziti/controller/raft/raft.go:427-429
        what: With mixed versions that write fails, and the error does not count as busy.
      - *counted
    facts: [{id: S69}]
    versions: It came with the fix of S32. Before, the follower confirmed the terminator from its own database.
    scenario: scenarios/suspects/S69-refused-while-read-only.txt
    shows: no-orphan
    fix: >-
      If the cluster has been read-only for five seconds, and no value has changed, a follower that has applied its log confirms the
      terminator without a write. Otherwise it does not answer, so that the router counts no refusal.

  - name: S73
    fixed-after: *pre2
    title: A router loses an SDK's update of the cost or precedence
    symptom: A terminator has another cost or precedence than its program has set, so dials go to the wrong host.
    preconditions:
      - A program updates its cost or precedence.
      - That update fails, or comes before the terminator exists, or the router later creates the terminator again.
    source:
      - at: ziti/router/xgress_edge/listener.go:1617-1663
        what: "`processUpdateBind` forwards the update once, logs a failure, and does not record the values."
      - at: ziti/controller/handler_edge_ctrl/create_terminator_v2.go:110-117
        what: A later create carries the values of the bind, and the controller writes them back.
    facts: [{id: S73}]
    scenario: scenarios/suspects/S73-lost-update.txt
    shows: same-values
    fix: The router records the values first, and every later create carries them. After a failed update it sends such a create.

  - name: S74
    fixed-after: *pre2
    title: A terminator that a bind takes over keeps the old cost, precedence and key
    symptom: Dials are weighted by values that no program has any more, and clients get the wrong key for end-to-end encryption.
    preconditions:
      - A program binds again with the same listener id and other values, while the router still has its old bind.
    source:
      - at: ziti/router/xgress_edge/listener.go:1475-1490
        what: After a takeover, the router tells no controller.
      - at: ziti/controller/handler_edge_ctrl/create_terminator_v2.go:110-117
        what: A later create corrects the cost and precedence, but never the peer data, which has the key.
    facts: [{id: S74}]
    scenario: scenarios/suspects/S74-stale-key.txt
    shows: same-values
    fix: If the values differ, the router creates the terminator again under its id, and the controller writes all three.

  - name: S75
    fixed-after: *pre2
    title: An ER/T creates a terminator again without the cost and precedence of its health check
    symptom: A host that fails its health check gets dials again, until the check changes its result.
    preconditions:
      - A health check has changed the cost or precedence of an ER/T's terminator.
      - The terminator is deleted, and the router re-establishes it.
    manual-delete: true
    source:
      - at: ziti/router/xgress_edge_tunnel/fabric.go:297-299
        what: The router sends the health check's values without recording them.
      - at: ziti/router/xgress_edge_tunnel/hosted.go:518-532
        what: Every create carries those of the host configuration.
    facts: [{id: S75}]
    scenario: scenarios/suspects/S75-forgotten-health.txt
    shows: same-values
    fix: The router records the values of each update, and every later create carries them.

  - name: S77
    title: Once S06 is fixed, a restarted ER/T keeps the precedence of an earlier health check
    symptom: A host is healthy again, and its terminator stays failed, so it gets no dials while another host works.
    preconditions:
      - A health check has changed the cost or precedence of an ER/T's terminator.
      - The router restarts, and the host recovers meanwhile.
      - The terminator keeps its id. S06 prevents that at present, so fixing S06 brings this bug back.
    source:
      - at: ziti/controller/handler_edge_ctrl/create_tunnel_terminator_v2.go:118-125
        what: A create leaves the cost and precedence of an existing terminator as they are.
      - &changes
        at: ziti/tunnel/health/health.go:87-101
        what: A health check sends only what differs from the values that it last sent, or began with.
    scenario: scenarios/suspects/S77-failed-for-ever.txt
    not-shown: S06 hides the bug. The run violates `same-values` with `--without S06`, and passes with `--without S06,S77`.
    fix: Let the create of an ER/T give its values to an existing terminator, as that of an SDK does.

  - name: S78
    title: An older update of a terminator can be written last, and nobody notices
    symptom: A terminator keeps a cost or precedence that its host has replaced, until the next update.
    preconditions:
      - A host updates its terminator twice, and the first update is delayed, as by a slow controller.
    source:
      - at: ziti/router/xgress_edge/accept.go:101-106
        what: Each update of an SDK is handled in a goroutine of its own.
      - at: ziti/controller/handler_edge_ctrl/common.go:652-659
        what: An update has no sequence number, so the controller writes it whenever it comes, even after the router has given up.
      - *changes
    scenario: scenarios/suspects/S78-late-update.txt
    shows: same-values
    fix: >-
      Controllers tell a router the values of a terminator when they change, and when it connects. If they differ from its own, the
      router sends those again.
    drawback: It needs a new control message.

  - name: S79
    title: A router holds back an SDK's updates for ever if the answer to the create was lost
    symptom: A program changes its cost or precedence, and its terminator keeps the old values.
    preconditions:
      - The answer to the create of a program's terminator is lost, as when the control channel breaks.
      - A validation then establishes the terminator, so the router does not repeat the create.
    source:
      - at: ziti/router/xgress_edge/hosted.go:1657-1689
        what: A validation establishes the terminator, and leaves its create outstanding.
      - at: ziti/router/xgress_edge/fabric.go:173-180
        what: While a create is outstanding, an update is only recorded, for the create that is to follow its answer.
      - at: ziti/router/xgress_edge/hosted.go:966-983
        what: The scan passes over established terminators.
    facts: [{id: S79}]
    versions: It came with the fix of S73.
    scenario: scenarios/suspects/S79-held-back-update.txt
    shows: same-values
    fix: Do not let the new values of an established terminator wait for the answer to its create.

  - name: S80
    title: A router that cannot reach the leader keeps a removed controller
    symptom: A router hosts no new service, although it is connected to followers that know it.
    preconditions:
      - A router has no channel to the leader.
      - The controller from which it gets its data model is removed from the cluster, and keeps running. That may be the last leader.
    source:
      - at: ziti/router/handler_ctrl/update_ctrl_addresses.go:340-359
        what: A follower's list only adds, however new it is. The router asks for the leader's, which never comes.
      - at: ziti/router/state/manager.go:810-835
        what: The router keeps its subscription for as long as that controller answers.
    facts: [{id: S80}]
    versions: It came with the fix of S58.
    scenario: scenarios/suspects/S80-kept-controller.txt
    shows: reachable
    fix: Save the index with the list of controllers, and let a follower's list that is at least as new drop a controller.

  - name: S81
    title: A follower refuses a repeated create before it has applied the first
    symptom: >-
      The create of an SDK terminator is answered with an internal error, although the terminator exists. The SDK is not
      told that it hosts, and the third such refusal ends its bind.
    preconditions:
      - A router sends a create to a follower, and repeats it, as it does after a forward has timed out.
      - The leader applies both, and its answer to the second reaches the follower before the follower has applied the first.
    source:
      - at: ziti/controller/raft/raft.go:472-488
        what: A follower waits for the index of a forwarded command only if that has succeeded.
      - at: ziti/controller/handler_edge_ctrl/create_terminator_v2.go:134-147
        what: After the error, the handler looks for the terminator in its own copy, finds none, and reports an internal error.
      - *counted
    scenario: scenarios/suspects/S81-refused-duplicate.txt
    shows: stays-converged
    fix: >-
      Return the log index with the error of an applied command, and let the follower wait for it before it reads. If that
      wait times out, answer that the controller is busy.
    upstream:
      - edge#1355 asked for that second look, before there were followers. A search of the issues found no report of this case.

  - name: S82
    title: ziti-sdk-jvm waits for ever for the answer to its latency probe
    symptom: >-
      A program believes that it hosts, and has no terminator, until something else ends its connection. The operating
      system does after its last retransmission, and so does the next update of an OIDC token. The model leaves both out.
    preconditions:
      - A program hosts with ziti-sdk-jvm, and the router has lost its connection.
      - The program's packets are dropped without a reset, as by a firewall that has forgotten the connection.
    source:
      - at: ziti-sdk-jvm/ziti/src/main/kotlin/org/openziti/impl/ChannelImpl.kt:300-323
        what: The latency check awaits its reply without a timeout, so it never closes the channel.
    scenario: scenarios/suspects/S82-unanswered-probe.txt
    shows: reachable
    fix: Give the probe a timeout, and close a channel over which nothing has come since, as the SDKs for Go and C do.
    upstream:
      - ziti-sdk-c#216 and sdk-golang#159 added such timeouts. A search of the issues found no report for ziti-sdk-jvm.

  - name: S83
    title: Creates that need a missing controller hold up those of other programs
    symptom: >-
      A program waits for its terminator although a leader is connected, on average a second for each terminator that is
      stuck. The router logs `error establishing terminator` once a second, for other terminators.
    preconditions:
      - Many programs on one router have legacy sessions, whose creates go only to the controller that has issued them.
      - That controller is down or cut off while their terminators wait to be created, or to be confirmed again.
      - >-
        OpenZiti does not support legacy sessions in a cluster. A real router may close the connections of those programs
        within a minute, which the model leaves out. So a real delay may be shorter than that of the scenario.
    source:
      - at: ziti/router/state/token.go:169-172
        what: The create of a legacy session goes to its issuer, and any other to the leader.
      - at: ziti/router/xgress_edge/hosted.go:219-224
        what: The first create that cannot be sent ends the pass over all that wait, whichever controller they need.
      - at: ziti/router/xgress_edge/hosted.go:165-166
        what: The next pass comes a second later, in the random order of a map.
    scenario: scenarios/suspects/S83-held-up-create.txt
    not-shown: Its outage needs legacy sessions to stay connected in a cluster, which only the model allows.
    fix: After a failed send, pass over the terminators that need the same controller, and go on with the others.
    upstream:
      - A search of the issues found no report of this.

  - name: S84
    title: Binds that time out keep a slow leader from catching up
    symptom: >-
      Programs log `listener was not established in time, closing` once a minute. Their terminators are created and deleted
      at once, and clients cannot reach the service for many times as long as the leader needs to create them all.
    preconditions:
      - Many programs with sdk-golang bind at the same time.
      - The leader needs over a minute to apply one create and one delete for each of them.
    source:
      - at: sdk-golang/ziti/edge/network/listener.go:380-400
        what: The SDK closes a bind that is not established within a minute, however often that has happened, and binds again.
    scenario: scenarios/suspects/S84-abandoned-binds.txt
    shows: reachable
    fix: Send the next bind before the old one is closed, so that it takes the terminator over and needs no further write.
    drawback: A router confirms a takeover at once, so the program believes that it hosts before its terminator exists.
    upstream:
      - sdk-golang#884 added the deadline. ziti#4155 and ziti#4156 describe such loops in the router's own retries, but not this one.

  - name: S85
    title: A slow control channel is closed again and again, and each reconnect writes the terminators of programs
    symptom: >-
      A router logs `no heartbeat response from controller in time, reconnecting control channel` every few minutes, and the
      terminators of its programs are updated as often, although nothing about them changes.
    preconditions:
      - A round trip between a router and one controller takes longer than the thirty seconds after which a channel counts as silent.
      - >-
        The router's connect timeout is long enough for such a handshake. The model has no such timeout on a slow link, so with
        the default the router may not connect at all.
    source:
      - at: ziti/router/env/ctrl.go:170-193
        what: The router reconnects after a fixed time without a reply, even if the handshake has taken longer than that.
      - at: ziti/router/xgress_edge/hosted.go:1280-1297
        what: Each reconnect makes it create all terminators of its programs again.
    scenario: scenarios/suspects/S85-slow-channel.txt
    shows: no-spin
    fix: >-
      Count the silence of a new connection from one round trip after its handshake. Let the controller wait twice as long for
      the first message each time that none has come. Programs need the same for their latency probes.
    drawback: A connection that dies just after a slow handshake is noticed that much later.

  # These were found by running OpenZiti's own code in virtual time. Their scenarios have the steps and the fixes.

  - name: no-controllers
    fixed-after: *pre2
    title: A router that has lost its controllers burns a whole core
    symptom: A router uses a whole core from its next metrics report on, until a controller is back.
    preconditions:
      - A router has no control channel left. Since v2.1.0-pre2 it closes one after thirty silent seconds.
    source:
      - at: ziti/router/ctrl_reporter.go:36-72
        what: Only a send removes a report from the queue, so without a controller the outer loop never ends or pauses.
    facts: [{id: no-controllers}]
    scenario: scenarios/openziti-code/no-controllers.txt
    real-code: true
    fix: A report that no controller accepts waits in a bounded queue for the next one.

  - name: skipped-change
    title: A router misses a data model change, and asks for it without end
    symptom: A router logs `gap detected` without end, and hosts nothing new.
    preconditions:
      - A router gets the full data model from a controller that has just restarted.
      - It moves to another controller before there is another change.
    source:
      - at: ziti/controller/sync_strats/rtx.go:244-249
        what: The controller skips the first replayed change without checking that the router has it.
      - at: ziti/router/state/dataStateChangeSetEvent.go:56-62
        what: The router notices the gap and subscribes again, with the same result.
    facts: [{id: skipped-change}]
    scenario: scenarios/openziti-code/skipped-change.txt
    real-code: true

  - name: cut-off-controller
    title: A router keeps listening to a controller that is cut off from the cluster
    symptom: A router hears of no change, although it is connected to controllers that have it.
    preconditions:
      - The controller to which a router subscribes is cut off from the other controllers, but not from the router.
    source:
      - at: ziti/router/state/manager.go:810-835
        what: The router chooses its source by connection and latency alone, never by how new its data is.
    facts: [{id: cut-off-controller}]
    scenario: scenarios/openziti-code/cut-off-controller.txt
    real-code: true

  - name: late-renewal
    title: A router renews its data model subscription only after it has expired
    symptom: Every five minutes, a router hears of no change for up to half a minute.
    preconditions:
      - A change is made between the end of a subscription and its renewal. No fault is needed.
    source:
      - at: ziti/router/state/manager.go:865-868
        what: The router plans the renewal for the moment at which the subscription ends.
      - at: ziti/router/state/manager.go:765-767
        what: It checks that only every thirty seconds.
      - at: ziti/controller/sync_strats/rtx.go:222-225
        what: Meanwhile the controller sends nothing.
    facts: [{id: late-renewal}]
    scenario: scenarios/openziti-code/late-renewal.txt
    real-code: true

  - name: clock-step
    title: A clock that is set forward closes control channels
    symptom: A router or a controller drops healthy connections, and logs that a heartbeat has not come in time.
    preconditions:
      - The clock of its machine is set forward by more than thirty seconds.
    source:
      - at: ziti/router/env/ctrl.go:198-200
        what: The router measures silence with the wall clock.
      - at: ziti/controller/handler_ctrl/bind.go:146-158
        what: So does the controller.
    facts: [{id: clock-step, of: controllers}, {id: clock-step-routers, of: routers}]
    scenario: scenarios/openziti-code/clock-step.txt
    real-code: true

  - name: moved-controller
    title: A router dials the old address of a controller for ever
    symptom: A router never connects to a controller that has moved, until the router is restarted.
    preconditions:
      - A controller gets a new address while a router is already dialing it.
    source:
      - at: ziti/router/env/ctrls.go:214-221
        what: An update leaves out the controllers that are being dialed.
      - at: ziti/router/env/ctrls.go:360-363
        what: The retry loop keeps the endpoints with which it began.
    facts: [{id: moved-controller}]
    scenario: scenarios/openziti-code/moved-controller.txt
    real-code: true

  - name: closed-database
    title: A controller that is sent a snapshot burns a whole core
    symptom: A controller uses a whole core for up to five seconds before it restarts.
    preconditions:
      - A running controller restores a snapshot, and the posture cache's ticker fires before it exits.
    source:
      - at: ziti/controller/raft/fsm.go:471-493
        what: "`Restore` closes the database, and exits five seconds later."
      - at: ziti/controller/model/posture_response_model.go:110-138
        what: "`evaluate` ignores the error of `View`, so its loop never ends."
    facts: [{id: closed-database}]
    scenario: scenarios/openziti-code/closed-database.txt
    real-code: true

  - name: raft-log
    title: Controllers no longer log raft's events
    symptom: No election, lost leader or failed snapshot appears in a controller's log.
    preconditions:
      - A controller runs with raft. No fault is needed.
    source:
      - at: ziti/common/logging/bridge.go:119-129
        what: "`logging.Install` routes logrus through a hook, and gives it a formatter that writes nothing."
      - at: ziti/controller/raft/hclog_adapter.go:32-39
        what: Raft's logger copies that formatter, but not the hook.
    facts: [{id: raft-log}]
    scenario: scenarios/openziti-code/raft-log.txt
    real-code: true
