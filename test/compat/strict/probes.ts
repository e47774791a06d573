// Each probe makes a change, and then repeats one request until the change is visible.
import { setTimeout as sleep } from 'node:timers/promises'
import { ApiKey, type ApiName } from '../../../src/protocol/api-keys.ts'
import { errorsIn } from '../../../src/tools/cluster-client/response-errors.ts'
import { batchOf } from '../../support/requests/fixtures.ts'
import { joinBody } from '../../support/requests/group-requests.ts'
import type { Body } from '../../support/requests/session.ts'
import {
  addBody,
  initBody,
  produceBody,
  producerOf,
  transactionalBatch,
} from '../../support/requests/transaction-requests.ts'
import { WireClient } from '../../support/wire-client.ts'

const TIMEOUT_MS = 60_000
const POLL_MS = 2
const TOPIC_RESOURCE = 2
const COORDINATOR_TYPES = { group: 0, transaction: 1 }

export interface Observation {
  /** The distinct results before the final one: error names, or `stale`. */
  readonly states: readonly string[]
  /** The time until the request with the final result was sent. */
  readonly durationMs: number
}

type Request = readonly [address: string, api: ApiName, version: number, body: object]

export class Prober {
  readonly #connections = new Map<string, WireClient>()
  /** Changes go to the first broker, and their visibility is checked on the last. */
  readonly first: string
  readonly last: string
  private readonly onObservation: (probe: string, observation: Observation) => void

  constructor(
    bootstrapServers: string,
    onObservation: (probe: string, observation: Observation) => void,
  ) {
    this.onObservation = onObservation
    this.first = bootstrapServers.split(',')[0]!
    this.last = bootstrapServers.split(',').at(-1)!
  }

  async send(...[address, api, version, body]: Request): Promise<Body> {
    const client = this.#connections.get(address) ?? WireClient.to(address)
    this.#connections.set(address, client)
    const result = await client.send(ApiKey[api], version, body, { timeoutMs: TIMEOUT_MS })
    if (result.kind !== 'response') throw new Error(`${api}: ${result.kind}`)
    return result.body
  }

  /** Repeats a request until its response is current and has no error. Setup has no probe name. */
  async settle(request: Request, probe?: string, isCurrent = (_: Body) => true): Promise<Body> {
    const states = new Set<string>()
    const startMs = performance.now()
    for (let durationMs = 0; durationMs < TIMEOUT_MS; durationMs = performance.now() - startMs) {
      const body = await this.send(...request)
      const state = errorsIn(body)[0] ?? (isCurrent(body) ? undefined : 'stale')
      if (state === undefined) {
        if (probe !== undefined) this.onObservation(probe, { states: [...states], durationMs })
        return body
      }
      states.add(state)
      await sleep(POLL_MS + durationMs / 10)
    }
    throw new Error(`${probe ?? request[1]} did not settle: ${[...states]}`)
  }

  metadata(name: string | null, allowAutoTopicCreation = false): Request {
    const topics = name === null ? null : [{ name }]
    return [this.last, 'Metadata', 9, { topics, allowAutoTopicCreation }]
  }

  async createTopic(name: string, numPartitions = 1): Promise<string> {
    const topic = { name, numPartitions, replicationFactor: -1, assignments: [], configs: [] }
    await this.send(this.first, 'CreateTopics', 5, { topics: [topic], timeoutMs: TIMEOUT_MS })
    return name
  }

  async deleteTopic(name: string, probe?: string): Promise<void> {
    await this.send(this.first, 'DeleteTopics', 4, { topicNames: [name], timeoutMs: TIMEOUT_MS })
    await this.settle(this.metadata(null), probe, (body) => !listsTopic(body, name))
  }

  async coordinator(type: keyof typeof COORDINATOR_TYPES, key: string): Promise<string> {
    const body = { key, keyType: COORDINATOR_TYPES[type] }
    const probe = `first ${type}: FindCoordinator`
    return addressOf(await this.settle([this.first, 'FindCoordinator', 3, body], probe))
  }

  close(): void {
    for (const client of this.#connections.values()) client.close()
  }
}

const addressOf = ({ host, port }: Body): string => `${host}:${port}`
const listsTopic = ({ topics }: Body, name: string): boolean =>
  topics.some((each: Body) => each.name === name)

function leaderOf({ brokers, topics }: Body): string {
  const { leaderId } = topics[0].partitions.find((each: Body) => each.partitionIndex === 0)
  return addressOf(brokers.find(({ nodeId }: Body) => nodeId === leaderId))
}

function listOffsets(leader: string, name: string, isolationLevel = 0): Request {
  const topics = [{ name, partitions: [{ partitionIndex: 0, timestamp: -1n }] }]
  return [leader, 'ListOffsets', 5, { replicaId: -1, isolationLevel, topics }]
}

function fetch(leader: string, topic: string): Request {
  const partitions = [{ partition: 0, fetchOffset: 0, partitionMaxBytes: 1 }]
  return [leader, 'Fetch', 6, { maxWaitMs: 0, minBytes: 0, topics: [{ topic, partitions }] }]
}

function produce(leader: string, name: string): Request {
  return [leader, 'Produce', 7, produceBody(7, { name, topicId: '' }, batchOf(['a']))]
}

function describeConfigs(p: Prober, resourceName: string): Request {
  const configurationKeys = ['retention.ms']
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName, configurationKeys }]
  return [p.last, 'DescribeConfigs', 2, { resources }]
}

async function newTopics(p: Prober, prefix: string): Promise<void> {
  let count = 0
  const create = (partitions = 1) => p.createTopic(`${prefix}-${count++}`, partitions)
  await p.settle(p.metadata(prefix, true), 'auto-creation: Metadata')
  await p.settle(p.metadata(await create()), 'CreateTopics: Metadata')
  const [, ...lookup] = p.metadata(await create())
  await p.settle([p.first, ...lookup], 'CreateTopics: Metadata on the same broker')
  await p.settle(describeConfigs(p, await create()), 'CreateTopics: DescribeConfigs')
  await p.settle(
    [p.last, 'DescribeTopicPartitions', 0, { topics: [{ name: await create() }] }],
    'CreateTopics: DescribeTopicPartitions',
  )
  const listed = await create()
  await p.settle(p.metadata(null), 'CreateTopics: topic list', (body) => listsTopic(body, listed))
  for (const partitions of [1, 6]) {
    for (const requestFor of [fetch, listOffsets, produce]) {
      const name = await create(partitions)
      const request = requestFor(leaderOf(await p.settle(p.metadata(name))), name)
      await p.settle(request, `CreateTopics, partitions=${partitions}: ${request[1]}`)
    }
  }
}

async function changes(p: Prober, name: string): Promise<void> {
  const configs = [{ name: 'retention.ms', configOperation: 0, value: '1234567' }]
  const resources = [{ resourceType: TOPIC_RESOURCE, resourceName: name, configs }]
  await p.send(p.first, 'IncrementalAlterConfigs', 1, { resources, validateOnly: false })
  await p.settle(
    describeConfigs(p, name),
    'IncrementalAlterConfigs: DescribeConfigs',
    ({ results }) => results[0].configs[0].value === '1234567',
  )
  const topics = [{ name, count: 2, assignments: null }]
  await p.send(p.first, 'CreatePartitions', 2, {
    topics,
    timeoutMs: TIMEOUT_MS,
    validateOnly: false,
  })
  await p.settle(
    p.metadata(name),
    'CreatePartitions: Metadata',
    (body) => body.topics[0].partitions.length === 2,
  )
  await p.deleteTopic(name, 'DeleteTopics: topic list')
}

/** Probes one API in each round, and returns the coordinator's address. */
async function firstGroup(p: Prober, groupId: string, round: number): Promise<string> {
  const group = await p.coordinator('group', groupId)
  const partitions = [{ partitionIndex: 0, committedOffset: 0n, committedMetadata: '' }]
  const member = { memberId: 'a', memberEpoch: 0, rebalanceTimeoutMs: TIMEOUT_MS }
  const heartbeat = { groupId, ...member, subscribedTopicNames: [groupId], topicPartitions: [] }
  const requests: Request[] = [
    [group, 'OffsetFetch', 7, { groupId, topics: null }],
    [group, 'OffsetCommit', 7, { groupId, memberId: '', topics: [{ name: groupId, partitions }] }],
    [group, 'JoinGroup', 3, joinBody(groupId)],
    [group, 'DescribeGroups', 2, { groups: [groupId] }],
    [group, 'ConsumerGroupHeartbeat', 1, heartbeat],
  ]
  const request = requests[round % requests.length]!
  await p.settle(request, 'first group: request to the coordinator')
  return group
}

async function transactions(p: Prober, name: string, group: string): Promise<void> {
  const offsets = { groupId: name, topics: [{ name, partitionIndexes: [0] }] }
  const coordinator = await p.coordinator('transaction', name)
  const init: Request = [coordinator, 'InitProducerId', 2, initBody(name)]
  const producer = producerOf(name, await p.settle(init, 'first transaction: InitProducerId'))
  const leader = leaderOf(await p.settle(p.metadata(name)))
  const added = addBody(3, producer, [{ name, partitions: [0] }])
  const addPartitions: Request = [coordinator, 'AddPartitionsToTxn', 3, added]
  const addOffsets: Request = [coordinator, 'AddOffsetsToTxn', 3, { ...producer, groupId: name }]
  let count = 0
  /** Commits a record and an offset, and returns the record's offset. */
  const commit = async (): Promise<number> => {
    await p.settle(addPartitions)
    const batch = transactionalBatch(producer, count++, ['a'])
    const body = produceBody(7, { name, topicId: '' }, batch, { transactionalId: name })
    const { responses } = await p.settle([leader, 'Produce', 7, body])
    await p.settle(addOffsets)
    const partition = { partitionIndex: 0, committedOffset: BigInt(count), committedMetadata: '' }
    const topics = [{ name, partitions: [partition] }]
    await p.settle([group, 'TxnOffsetCommit', 2, { ...producer, groupId: name, topics }])
    await p.settle([coordinator, 'EndTxn', 3, { ...producer, committed: true }])
    return responses[0].partitionResponses[0].baseOffset
  }
  const offset = await commit()
  await p.settle(
    listOffsets(leader, name, 1),
    'EndTxn: ListOffsets',
    ({ topics }) => topics[0].partitions[0].offset > offset,
  )
  for (const requireStable of [false, true]) {
    await commit()
    await p.settle(
      [group, 'OffsetFetch', 7, { ...offsets, requireStable }],
      `EndTxn: OffsetFetch${requireStable ? ' with requireStable' : ''}`,
      ({ topics }) => topics[0].partitions[0].committedOffset === BigInt(count),
    )
  }
  for (const request of [addPartitions, addOffsets, init]) {
    await commit()
    await p.settle(request, `EndTxn: ${request[1]}`)
  }
}

/** Probes the first producer id, which a broker allocates only once after it starts. */
export async function probeStartup(p: Prober): Promise<void> {
  await p.settle([p.last, 'InitProducerId', 2, initBody(null)], 'first producer: InitProducerId')
}

/** Runs the other probes. The cluster must not have internal topics. */
export async function probeFirstUse(p: Prober, round: number): Promise<void> {
  const name = `probe${round}`
  await newTopics(p, name)
  await transactions(p, name, await firstGroup(p, name, round))
  await changes(p, `${name}-0`)
}
