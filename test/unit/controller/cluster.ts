import { NO_ERROR } from '../../../src/controller/api-error.ts'
import { BrokerLiveness } from '../../../src/controller/brokers/broker-liveness.ts'
import type {
  ControllerApi,
  ControllerRequest,
  ControllerResponse,
} from '../../../src/controller/channel.ts'
import type { DecisionContext } from '../../../src/controller/decision.ts'
import { type DecideApi, type DecidedApi, decisions } from '../../../src/controller/decisions.ts'
import type { Quorum } from '../../../src/controller/quorum-controller.ts'
import { seededRandom } from '../../../src/env/random.ts'
import { bootstrapRecords } from '../../../src/metadata/bootstrap.ts'
import { BrokerConfig } from '../../../src/metadata/config/broker-config.ts'
import { singleNodeProperties } from '../../../src/metadata/config/defaults.ts'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { supportedFeatures } from '../../../src/metadata/features.ts'
import { MetadataState } from '../../../src/metadata/metadata-state.ts'
import { decodeRecord, encodeRecord, type NewRecord } from '../../../src/metadata/record.ts'
import type { PartitionImage } from '../../../src/metadata/topic.ts'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { apis } from '../../../src/protocol/apis.ts'
import { decode, encodeToBuffer } from '../../../src/protocol/codec/index.ts'

export const CLUSTER_ID = 'c2Ftc2EtY2x1c3Rlci0xMQ'
export const SESSION_MS = 9000

/** Derives a UUID from a readable name. */
export function uuid(name: string): string {
  return Buffer.from(name.padEnd(16, '-').slice(0, 16)).toString('base64url')
}

export const features = [...supportedFeatures].map(([name, { min, max }]) => ({
  name,
  minSupportedVersion: min,
  maxSupportedVersion: max,
}))

/** Encodes and decodes a request to fill in its defaults. */
export function requestOf<A extends ControllerApi>(
  api: A,
  body: object,
  version = apis.get(ApiKey[api])!.request.versions.max,
): ControllerRequest<A> {
  const { request } = apis.get(ApiKey[api])!
  return decode(request, version, encodeToBuffer(request, version, body)).value
}

/** A stub quorum that cannot be described. */
export const unknownQuorum: Quorum = {
  kraftVersion: 0,
  describe: () => {
    throw new Error('unexpected call of describe()')
  },
  requireUpgradable: () => {},
  upgrade: () => {},
  voterHandlers: {
    AddRaftVoter: async () => NO_ERROR,
    RemoveRaftVoter: async () => NO_ERROR,
  },
}

export interface DecisionResult<A extends ControllerApi> {
  readonly response: ControllerResponse<A>
  readonly records: readonly NewRecord[]
}

/** The controller's view of a cluster. Decisions are applied immediately. */
export class Cluster {
  readonly state = new MetadataState(CLUSTER_ID)
  readonly liveness = new BrokerLiveness(SESSION_MS)
  nowMs = 1_000_000
  #nextOffset = 0
  readonly #random = seededRandom(7)
  readonly config: BrokerConfig

  constructor(properties: Readonly<Record<string, string>> = {}) {
    this.config = new BrokerConfig(
      new Map([...singleNodeProperties, ...Object.entries(properties)]),
    )
    this.apply(bootstrapRecords())
    const minIsr = { resourceType: ConfigResourceType.BROKER, resourceName: '' }
    const data = { ...minIsr, name: 'min.insync.replicas', value: '1' }
    this.apply([{ type: 'ConfigRecord', version: 0, data }])
  }

  get context(): DecisionContext {
    const { state: image, config, liveness, nowMs } = this
    const given = { quorum: unknownQuorum, random: this.#random, nextOffset: this.#nextOffset }
    return { image, config, liveness, nowMs, monotonicMs: nowMs, ...given }
  }

  get nextOffset(): number {
    return this.#nextOffset
  }

  apply(records: readonly NewRecord[]): void {
    for (const record of records) this.state.replay(decodeRecord(encodeRecord(record)))
    this.state.takeDelta()
    this.#nextOffset += records.length
  }

  /** Handles a request and applies the resulting records. */
  request<A extends DecidedApi>(
    api: A,
    body: object,
    version?: number,
    principal = 'User:ANONYMOUS',
  ): DecisionResult<A> {
    const newest = apis.get(ApiKey[api])!.request.versions.max
    const decide = decisions[api] as DecideApi<A>
    const request = requestOf(api, body, version)
    const { records, response } = decide(this.context, request, version ?? newest, principal)
    this.apply(records)
    return { response, records }
  }

  /** Registers and unfences a broker, and returns its epoch. */
  start(id: number, more: object = {}): number {
    const { response } = this.register(id, more)
    this.liveness.add(id, this.nowMs)
    this.heartbeat(id)
    return response.brokerEpoch
  }

  register(id: number, more: object = {}): DecisionResult<'BrokerRegistration'> {
    return this.request('BrokerRegistration', {
      brokerId: id,
      clusterId: CLUSTER_ID,
      incarnationId: uuid(`run ${id}`),
      listeners: [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 + id, securityProtocol: 0 }],
      features,
      rack: null,
      logDirs: [uuid(`dir of ${id}`)],
      ...more,
    })
  }

  heartbeat(id: number, more: object = {}): DecisionResult<'BrokerHeartbeat'> {
    const brokerEpoch = this.state.brokers.get(id)?.epoch ?? -1
    const currentMetadataOffset = this.#nextOffset - 1
    const result = this.request('BrokerHeartbeat', {
      brokerId: id,
      brokerEpoch,
      currentMetadataOffset,
      wantFence: false,
      wantShutDown: false,
      ...more,
    })
    this.liveness.touch(id, this.nowMs, currentMetadataOffset)
    return result
  }

  create(name: string, numPartitions = 1, replicationFactor = 1, more: object = {}) {
    const topic = { name, numPartitions, replicationFactor, assignments: [], configs: [], ...more }
    const { response, records } = this.request('CreateTopics', { topics: [topic] })
    return { ...response.topics[0]!, records }
  }

  /** Creates a topic of one partition on these brokers. */
  assign(name: string, ...brokerIds: number[]) {
    const assignments = [{ partitionIndex: 0, brokerIds }]
    return this.create(name, -1, -1, { assignments })
  }

  partition(topic: string, index = 0): PartitionImage {
    return this.state.topicsByName.get(topic)!.partitions.get(index)!
  }

  topicConfigs(name: string): Record<string, string> {
    return Object.fromEntries(this.state.configs(ConfigResourceType.TOPIC, name))
  }
}

export const typesOf = (records: readonly NewRecord[]): string[] => records.map(({ type }) => type)
