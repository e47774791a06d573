// The disturbances of a cluster, of a topic's records and of a command's output.

import { CLOSE_CONNECTION, releaseResponse } from '../../../src/network/handler.ts'
import type { Exchange } from '../../../src/network/interceptor.ts'
import { ErrorCode, type ErrorName, KafkaError } from '../../../src/protocol/errors.ts'
import {
  AlterClientQuotasRequest,
  AlterClientQuotasResponse,
} from '../../../src/protocol/schema/alter-client-quotas.ts'
import { aclCode } from '../../../src/security/acl/acl-codes.ts'
import { createAcls } from '../../../src/tools/admin/access.ts'
import { BROKER_IDS, COMMAND_PRINCIPAL, type CommandCluster } from './cluster.ts'
import { COMMAND_MACHINE } from './command-process.ts'
import type { Disturbance, DisturbedRun } from './disturbed-run.ts'

const LEADER_ERRORS: readonly ErrorName[] = [
  'NOT_LEADER_OR_FOLLOWER',
  'KAFKA_STORAGE_ERROR',
  'UNKNOWN_TOPIC_OR_PARTITION',
  'REQUEST_TIMED_OUT',
]
const COORDINATOR_ERRORS: readonly ErrorName[] = [
  'NOT_COORDINATOR',
  'COORDINATOR_NOT_AVAILABLE',
  'COORDINATOR_LOAD_IN_PROGRESS',
]
/** The errors after which the Java clients retry or rejoin, by API. */
const RETRIABLE_ERRORS: Readonly<Record<string, readonly ErrorName[]>> = {
  Fetch: [...LEADER_ERRORS, 'REPLICA_NOT_AVAILABLE', 'UNKNOWN_TOPIC_ID', 'FENCED_LEADER_EPOCH'],
  ListOffsets: [...LEADER_ERRORS, 'OFFSET_NOT_AVAILABLE'],
  Produce: [...LEADER_ERRORS, 'NOT_ENOUGH_REPLICAS', 'NOT_ENOUGH_REPLICAS_AFTER_APPEND'],
  Metadata: ['LEADER_NOT_AVAILABLE'],
  InitProducerId: ['COORDINATOR_LOAD_IN_PROGRESS'],
  FindCoordinator: ['COORDINATOR_NOT_AVAILABLE'],
  JoinGroup: COORDINATOR_ERRORS,
  SyncGroup: [...COORDINATOR_ERRORS, 'REBALANCE_IN_PROGRESS'],
  Heartbeat: [...COORDINATOR_ERRORS, 'REBALANCE_IN_PROGRESS', 'UNKNOWN_MEMBER_ID'],
  OffsetFetch: [...COORDINATOR_ERRORS, 'UNSTABLE_OFFSET_COMMIT'],
  OffsetCommit: [...COORDINATOR_ERRORS, 'REQUEST_TIMED_OUT', 'REBALANCE_IN_PROGRESS'],
}

export const refuse = ({ handler, request, context }: Exchange, error: ErrorName) =>
  handler.refuse(request, new KafkaError(ErrorCode[error]), context)

/** Limits the bytes per second that commands read and write. */
export async function setQuota(cluster: CommandCluster, value: number): Promise<void> {
  const keys = ['consumer_byte_rate', 'producer_byte_rate']
  const entity = [{ entityType: 'client-id', entityName: 'samsa' }]
  await cluster.operator.client.send(AlterClientQuotasRequest, AlterClientQuotasResponse, 1, {
    entries: [{ entity, ops: keys.map((key) => ({ key, value, remove: false })) }],
    validateOnly: false,
  })
}

/** At most one of these occurs in a run, so that three replicas stay available. */
export const OUTAGES: Readonly<Record<string, Disturbance>> = {
  'a killed broker that restarts': (run) => {
    const { cluster } = run
    const id = cluster.pick(BROKER_IDS)
    run.atRandomRequest(`broker ${id} is killed`, async () => {
      cluster.kill(id)
      await cluster.sleep(cluster.random.int(5000))
      await cluster.startNode(id)
    })
  },

  'a clean restart': (run) => {
    const id = run.cluster.pick(BROKER_IDS)
    run.atRandomRequest(`broker ${id} restarts`, async () => {
      await run.cluster.stop(id)
      await run.cluster.startNode(id)
    })
  },

  'a dead broker': (run) => {
    const { cluster } = run
    const id = cluster.pick(BROKER_IDS)
    run.atRandomRequest(`broker ${id} dies`, async () => {
      if (run.topic.shape.replicas === 1) run.allowFailure(/no leader|unreachable/)
      cluster.kill(id)
      await Promise.race([run.ended, cluster.sleep(60_000)])
      await cluster.startNode(id)
    })
  },

  'a paused broker': (run) => {
    const { cluster } = run
    const { network } = cluster.world
    const name = `node-${cluster.pick(BROKER_IDS)}`
    const durationMs = run.topic.shape.replicas === 1 ? 5000 : cluster.pick([5000, 50_000])
    run.atRandomRequest(`${name} is paused for ${durationMs} ms`, async () => {
      for (const other of [COMMAND_MACHINE, 'operator', 'node-1', 'node-2', 'node-3', 'node-9']) {
        network.cut(name, other)
        network.cut(other, name)
      }
      await Promise.race([run.ended, cluster.sleep(durationMs)])
      network.heal()
    })
  },
}

/** Disturbances that every command must survive. */
export const HARMLESS: Readonly<Record<string, Disturbance>> = {
  latency: ({ cluster }) => {
    const maxMs = cluster.pick([50, 300])
    cluster.world.network.latencyMs = (...ends) =>
      ends.includes(COMMAND_MACHINE) ? 1 + cluster.random.int(maxMs) : 1
  },

  'a quota': async ({ cluster, topic }) => {
    // The quota's window of ten seconds has room for the largest batch.
    const value = 300 + topic.shape.valueBytes * cluster.pick([2, 5])
    await setQuota(cluster, value)
  },

  'retriable errors': (run) => {
    const { cluster } = run
    let remaining = 1 + cluster.random.int(6)
    run.intercept((api, exchange, proceed) => {
      const errors = RETRIABLE_ERRORS[api]
      if (errors === undefined || !cluster.chance(0.25) || remaining-- <= 0) return undefined
      const error = cluster.pick(errors)
      cluster.note(`${api} fails with ${error}`)
      const isApplied = api === 'Produce' && /TIMED_OUT|AFTER_APPEND/.test(error)
      return Promise.resolve(isApplied && proceed()).then(() => refuse(exchange, error))
    })
  },

  'lost responses': (run) => {
    const { cluster } = run
    let remaining = 2
    run.intercept((api, _, proceed) => {
      if (!cluster.chance(0.15) || remaining-- <= 0) return undefined
      cluster.note(`the response to ${api} is lost`)
      return Promise.resolve(proceed()).then((response) => {
        releaseResponse(response)
        return CLOSE_CONNECTION
      })
    })
  },

  'minimal ACLs': async (run) => {
    const grants = ['TOPIC READ', 'TOPIC WRITE', 'TOPIC CREATE', 'GROUP READ']
    const acls = grants.map((grant) => ({
      resourceType: aclCode('resourceType', grant.split(' ')[0]!),
      operation: aclCode('operation', grant.split(' ')[1]!),
      resourceName: '*',
      resourcePatternType: aclCode('patternType', 'LITERAL'),
      permissionType: aclCode('permissionType', 'ALLOW'),
      principal: COMMAND_PRINCIPAL,
      host: '*',
    }))
    await createAcls(run.cluster.operator.client, acls)
    run.cluster.restrictsCommands = true
    run.allowWarning(/DescribeConfigs permission/)
  },
}

/** At most one of these changes the topic that a command reads. */
export const TOPIC_CHANGES: Readonly<Record<string, Disturbance>> = {
  'new records': (run) => {
    run.afterSelection('records arrive', () => run.topic.fill(6, ['plain', 'committed', 'aborted']))
  },

  'a new partition': (run) => {
    const { topic } = run
    run.afterSelection('a partition is added', async () => {
      await topic.addPartition()
      await topic.append(topic.shape.partitions - 1, 3)
    })
  },

  'deleted records': (run) => {
    const { cluster, topic } = run
    run.afterSelection('records are deleted', async () => {
      allowDeletions(run)
      for (const partition of topic.indexes) {
        const offset = cluster.random.int(1 + (await topic.endOffset(partition)))
        await cluster.persist(() => cluster.admin.deleteRecords(topic.name, partition, offset))
        run.deletedBefore.set(partition, offset)
      }
    })
  },

  retention: (run) => {
    run.afterSelection('the records expire', async () => {
      allowDeletions(run)
      await configure(run, { 'retention.ms': '1000' })
    })
  },

  compaction: (run) => {
    if (!run.topic.shape.hasKeys) return
    run.afterSelection('the topic is compacted', async () => {
      run.removal = 'compaction'
      await configure(run, { 'cleanup.policy': 'compact', 'min.cleanable.dirty.ratio': '0' })
    })
  },

  'a recreated topic': (run) => {
    run.afterSelection('the topic is recreated', async () => {
      run.removal = 'recreation'
      if (!run.requiresWhole) run.allowWarning(/deleted and recreated/)
      // A rebalance while the topic is missing takes all partitions away.
      run.allowWarning(/revoked before a commit/)
      run.allowFailure(/deleted and recreated|there is no topic/)
      await run.topic.recreate()
      await run.topic.fill(20)
    })
  },
}

function allowDeletions(run: DisturbedRun): void {
  run.removal = 'deletion'
  const args = run.process!.args.filter((each) => !/^--from=(0|earliest)$/.test(each))
  // A read that starts at the earliest offset has lost nothing that the user has named.
  if (args.some((each) => /^--(from|last)/.test(each))) run.allowLoss(/skipped offsets/)
  else run.allowWarning(/skipped offsets/)
}

/** Sets configs, and waits for the next cleaning of the logs. */
async function configure({ cluster, topic }: DisturbedRun, configs: object): Promise<void> {
  const entries = new Map(Object.entries(configs))
  await cluster.persist(() => cluster.admin.setTopicConfigs(topic.name, entries))
  await cluster.sleep(2500)
}

/** Fails the requests of an API from a random one on, until the command has exited. */
const lastingError =
  (failingApi: string, errors: readonly ErrorName[]): Disturbance =>
  (run) => {
    const error = run.cluster.pick(errors)
    const isApplied = failingApi === 'Produce' && error === 'REQUEST_TIMED_OUT'
    let remaining = run.cluster.random.int(4)
    run.intercept((api, exchange, proceed) => {
      if (api !== failingApi || remaining-- > 0) return undefined
      run.allowFailure(new RegExp(error))
      run.allowWarning(new RegExp(error))
      return Promise.resolve(isApplied && proceed()).then(() => refuse(exchange, error))
    })
  }

const failingOutput =
  (code: 'ENOSPC' | 'EPIPE'): Disturbance =>
  (run) => {
    run.sink.limit = { code, bytes: run.cluster.random.int(60 * run.topic.shape.valueBytes) }
    if (code === 'ENOSPC') run.allowFailure(/ENOSPC/)
  }

export const READ_FAULTS: Readonly<Record<string, Disturbance>> = {
  'a slow pipe': ({ sink, topic }) => {
    sink.delayMs = (bytes) => (300 * bytes) / (topic.shape.valueBytes + 100)
  },
  'a pipe that stalls': ({ cluster, sink }) => {
    let writes = cluster.random.int(3)
    sink.delayMs = () => (writes-- === 0 ? 25_000 : 0)
  },
  'a full disk': failingOutput('ENOSPC'),
  'a closed pipe': failingOutput('EPIPE'),
  'a lasting Fetch error': lastingError('Fetch', ['TOPIC_AUTHORIZATION_FAILED']),
  'a lasting commit error': lastingError('OffsetCommit', ['GROUP_AUTHORIZATION_FAILED']),
}

export const WRITE_FAULTS: Readonly<Record<string, Disturbance>> = {
  'a rejected batch': lastingError('Produce', ['POLICY_VIOLATION']),
  'a lasting Produce error': lastingError('Produce', ['NOT_ENOUGH_REPLICAS', 'REQUEST_TIMED_OUT']),
  'Ctrl-C': (run) => {
    let remaining = run.cluster.random.int(4)
    run.intercept((api) => {
      if (api !== 'Produce' || remaining-- !== 0) return
      run.allowFailure(/interrupted/)
      run.process!.interrupt()
    })
  },
}
