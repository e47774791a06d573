const each = (prefix: string, names: string): readonly string[] =>
  names.split(/,\s+/).map((name) => `${prefix}${name}`)

const commands = (names: string) => each('samsa ', names)
const tools = (names: string) => each('samsa tool kafka-', names)
const api = (owner: string, members: string) => each(`api ${owner}.`, members)
const control = (routes: string) => each('control ', routes)
const pages = (routes: string) => each('console ', routes)

/** The entry points that are not timed, by reason. */
export const EXCLUSIONS: Readonly<Record<string, readonly string[]>> = {
  'Its work does not depend on the amount of data.': [
    ...commands(`status, logs, console, env, playground, format, health, advertise, clock, wait ready,
      wait fault, snapshot list, snapshot delete, journal clear, faults, faults add, faults show,
      faults stop, faults resume, faults clear`),
    ...tools('broker-api-versions, cluster, features, metadata-quorum, storage, ready'),
    ...api('BrokerClock', 'now'),
    ...api('RunningBroker', 'advertise'),
    ...api('RunningBrokers', 'topic, group, shareGroup'),
    ...api('TopicView', 'exists'),
    ...api('Journal', 'clear, listen'),
    ...api('ClientOptions', 'kafkajs, platformatic, librdkafka, java'),
    ...api('Fault', 'once, times, onCall, probability, until, waitForHits, resume, stop'),
    ...api(
      'Faults',
      `get, add, error, delay, disconnect, drop, throttle, blackhole, corrupt, hold,
      breakpoint, capVersions, asVersion, down, up, diskFull, ioError, certificate, clear`,
    ),
    ...control(`GET /health, GET /clock, PUT /advertised-listeners, DELETE /journal, GET /faults,
      POST /faults, DELETE /faults, GET /faults/{id}, DELETE /faults/{id}, POST /faults/{id}/resume,
      POST /wait/fault, GET /snapshots, DELETE /snapshots/{id}, GET /isolated-brokers,
      GET /openapi.json, GET /kafka`),
    ...pages(`GET /about, GET /cluster/brokers/{nodeId}/settings, GET /capture, DELETE /exchanges,
      GET /reference/apis, GET /reference/apis/{name}, GET /reference/apis/{name}/example,
      GET /reference/conversations, GET /reference/rules, GET /reference/terms,
      GET /reference/messages/{name}, GET /reference/errors, GET /writes/{writeId},
      POST /writes/{writeId}/stop`),
  ],
  'It handles one record, request, schema, user, ACL, member or transaction.': [
    ...commands(`schemas versions, schemas show, schemas check, schemas delete, schemas level, schemas set-level,
      users create,
      users delete, acls create, acls delete, transactions fence, transactions abort, faults evict`),
    ...api('Faults', 'fenceProducer, evict'),
    ...api('Acls', 'add, remove'),
    ...api('Users', 'set, remove'),
    ...control('POST /transactions/{transactionalId}/fence, POST /groups/{groupId}/evict'),
    ...pages(`GET /exchanges/{number}, GET /exchanges/{number}/why-empty, POST /requests,
      GET /diagram/requests/{number}, DELETE /groups/{groupId}/members/{memberId},
      GET /diagram/records/{nodeId}/{topic}/{partition}/{epoch}/{offset}, POST /transactions/fence,
      POST /transactions/abort, POST /topics/{topic}/edited-record, GET /schemas/{subject}/{version},
      GET /schemas/{subject}/{version}/example, POST /schemas/{subject}/register,
      POST /schemas/{subject}/check, POST /schemas/{subject}/delete,
      POST /schemas/{subject}/serialize, GET /topics/{topic}/schemas, POST /topics/{topic}/serialize,
      GET /topics/{topic}/example`),
  ],
  'It grows with users, requests or an uploaded capture, which this benchmark does not vary.': [
    ...commands('users, wait request, acls needed'),
    ...pages('GET /capture-files/{file}'),
    ...api('Acls', 'needed'),
    ...api('Users', 'names'),
    ...api('RunningBrokers', 'waitForRequest'),
    ...control('POST /wait/request, GET /acls/needed'),
    ...pages('POST /exchanges/open, POST /bytes'),
  ],
  'Only a command on a terminal sends it, and it reads no more records than the seed or the snapshot has.':
    control('GET /reset/preview, GET /snapshots/{id}/preview'),
  'A timed command sends this request.':
    control(`POST /restart, POST /wait/group, POST /wait/commit,
    POST /wait/share-records, POST /share-groups/{groupId}/expire-locks, POST /seed-uploads,
    POST /seed-uploads/{id}/files, POST /seed-uploads/{id}/apply, POST /reset, POST /snapshots,
    POST /snapshots/{id}/restore`),
  'It calls the same code as a timed entry point.': [
    ...commands('configs unset, faults rebalance, faults redeliver'),
    ...tools('run-class'),
    ...pages('GET /groups/{groupId}/lag'),
    ...api('RunningBroker', 'stop, start'),
    ...api('RunningBrokers', 'close'),
    ...control(`PUT /share-groups/{groupId}/offsets, POST /groups/{groupId}/rebalance,
      POST /groups/{groupId}/redeliver, POST /reset/undo, POST /tests, DELETE /tests/{id},
      POST /check, POST /isolated-brokers, DELETE /isolated-brokers/{id}`),
    ...pages('DELETE /groups/{groupId}, DELETE /topics/{topic}, POST /topics/{topic}/configs'),
  ],
  'It adds a serializer to the timed console producer or consumer.': tools(`avro-console-producer,
    avro-console-consumer, protobuf-console-producer, protobuf-console-consumer,
    json-schema-console-producer, json-schema-console-consumer`),
  'It starts or stops a broker process: see the benchmarks restart, partitions and exec.': [
    ...commands('start, exec, up, down, stop'),
    ...tools('server-start'),
  ],
  'It runs a workload of the user or of a lab: see the benchmarks explore and tap.': [
    ...commands('explore, lab, tap'),
    'api explore',
  ],
  "It runs the broker's timers, which needs a virtual clock: see the benchmark loop.": [
    ...commands('clock advance'),
    ...api('BrokerClock', 'advance'),
    ...control('POST /clock'),
  ],
  'It needs several brokers, and this benchmark runs one.': [
    ...commands(`brokers empty, brokers remove, wait in-sync, wait leader, cluster, cluster stop,
      cluster kill, cluster start, cluster pause, cluster resume, cluster isolate, cluster degrade,
      cluster heal`),
    'api startCluster',
    ...api('ClusterBroker', 'stop, kill, start, pause, resume'),
    ...api('RunningCluster', 'leaderOf, isolate, degrade, heal, waitForInSync, waitForLeader'),
    ...control(`GET /brokers, POST /brokers/{id}/stop, POST /brokers/{id}/kill,
      POST /brokers/{id}/start, POST /brokers/{id}/pause, POST /brokers/{id}/resume,
      POST /network/isolate, POST /network/degrade, POST /network/heal, POST /wait/in-sync,
      POST /wait/leader`),
    ...pages(`POST /cluster/controllers/{nodeId}/stop, POST /cluster/controllers/{nodeId}/kill,
      POST /cluster/controllers/{nodeId}/start`),
  ],
}
