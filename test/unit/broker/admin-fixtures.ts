import { DeletedTopics } from '../../../src/broker/cluster/deleted-topics.ts'
import { DynamicBrokerConfig } from '../../../src/broker/config/dynamic-broker-config.ts'
import type {
  ControllerApi,
  ControllerChannel,
  ControllerRequest,
  ControllerResponse,
} from '../../../src/controller/channel.ts'
import { type Logger, silentLogger } from '../../../src/env/logger.ts'
import type { Clock, Clocks } from '../../../src/env/time/clock.ts'
import { singleNodeProperties } from '../../../src/metadata/config/defaults.ts'
import { MetadataState } from '../../../src/metadata/metadata-state.ts'
import { decodeRecord, encodeRecord, type NewRecord } from '../../../src/metadata/record.ts'
import { RequestDispatcher } from '../../../src/network/dispatcher.ts'
import type { Handler, Peer } from '../../../src/network/handler.ts'
import {
  encodeRequestFrame,
  ResponseHeader,
  responseHeaderVersion,
} from '../../../src/protocol/codec/headers.ts'
import { decode } from '../../../src/protocol/codec/index.ts'
import {
  type AclOperation,
  type Authorizer,
  allowEverything,
  type ResourceType,
} from '../../../src/security/authorizer.ts'

export const TOPIC_A = 'aaaaaaaaaaaaaaaaaaaaaA'
export const TOPIC_B = 'bbbbbbbbbbbbbbbbbbbbbA'
const ID = 'ccccccccccccccccccccca'

// biome-ignore lint/suspicious/noExplicitAny: tests pick fields of any message
export type Body = Record<string, any>

export const broker = (brokerId: number, fenced = false, listener = 'PLAINTEXT'): NewRecord => ({
  type: 'RegisterBrokerRecord',
  version: 3,
  data: {
    brokerId,
    incarnationId: ID,
    brokerEpoch: 1,
    endPoints: [{ name: listener, host: `host-${brokerId}`, port: 9092, securityProtocol: 0 }],
    features: [],
    rack: null,
    fenced,
    logDirs: [ID],
  },
})

/** A topic whose partitions are led by the first of their replicas. */
export const topic = (name: string, topicId: string, replicas: number[][]): NewRecord[] => [
  { type: 'TopicRecord', version: 0, data: { name, topicId } },
  ...replicas.map(
    (ids, partitionId): NewRecord => ({
      type: 'PartitionRecord',
      version: 2,
      data: {
        partitionId,
        topicId,
        replicas: ids,
        isr: ids,
        removingReplicas: [],
        addingReplicas: [],
        leader: ids[0]!,
        leaderEpoch: 5,
        partitionEpoch: 7,
        directories: ids.map(() => ID),
        eligibleLeaderReplicas: null,
        lastKnownElr: null,
      },
    }),
  ),
]

export const setting = (
  resourceType: number,
  resourceName: string,
  name: string,
  value: string,
): NewRecord => ({
  type: 'ConfigRecord',
  version: 0,
  data: { resourceType, resourceName, name, value },
})

export const feature = (name: string, featureLevel: number): NewRecord => ({
  type: 'FeatureLevelRecord',
  version: 0,
  data: { name, featureLevel },
})

/** Applies records as if they had been committed. */
export function replay(state: MetadataState, ...records: NewRecord[]): void {
  for (const record of records) state.replay(decodeRecord(encodeRecord(record)))
}

export function stateOf(...records: NewRecord[]): MetadataState {
  const state = new MetadataState('cluster-of-the-tests-A')
  replay(state, ...records)
  return state
}

export function configOf(properties: Record<string, string> = {}): DynamicBrokerConfig {
  const all = new Map([...singleNodeProperties, ...Object.entries(properties)])
  return new DynamicBrokerConfig(all, silentLogger)
}

/** A clock on which every timer fires immediately and advances the time. */
export class InstantClock implements Clock {
  #nowMs = 0
  now(): number {
    return this.#nowMs
  }
  monotonicMs(): number {
    return this.#nowMs
  }
  after(delayMs: number, callback: () => void) {
    this.#nowMs += delayMs
    queueMicrotask(callback)
    return { cancel: () => {} }
  }
}

export interface RecordedRequest {
  readonly api: ControllerApi
  readonly version: number
  readonly request: Body
  readonly principal: string
}

/** A controller with scripted responses, which records its requests. */
export class ScriptedController implements ControllerChannel {
  readonly requests: RecordedRequest[] = []
  private readonly respond: (request: Body) => object

  constructor(respond: (request: Body) => object) {
    this.respond = respond
  }

  async request<A extends ControllerApi>(
    api: A,
    version: number,
    request: ControllerRequest<A>,
    { principal }: { principal: string },
  ): Promise<ControllerResponse<A>> {
    this.requests.push({ api, version, request, principal })
    return this.respond(request) as ControllerResponse<A>
  }
}

/** Returns an authorizer that denies only the operations that `isForbidden` selects. */
export function denyingAuthorizer(
  isForbidden: (operation: AclOperation, type: ResourceType, name: string) => boolean,
): Authorizer {
  return {
    isEnabled: true,
    isAllowed: (_, operation, type, name) => !isForbidden(operation, type, name),
    authorizeByResourceType: (_, operation, type) => !isForbidden(operation, type, ''),
  }
}

interface ServiceOverrides {
  state?: MetadataState
  controller?: ControllerChannel
  config?: DynamicBrokerConfig
  authorizer?: Authorizer
  logger?: Logger
}

/** Returns the services that the handlers under test need. */
export function servicesOf(overrides: ServiceOverrides = {}) {
  const clock = new InstantClock()
  const clocks: Clocks = { logical: clock, pacing: clock }
  return {
    metadata: overrides.state ?? stateOf(broker(1)),
    controller: overrides.controller ?? new ScriptedController(() => ({})),
    config: overrides.config ?? configOf(),
    authorizer: overrides.authorizer ?? allowEverything,
    logger: overrides.logger ?? silentLogger,
    clocks,
    deletedTopics: new DeletedTopics(),
  }
}

/** The connection of all requests. */
export const peer: Peer = {
  connectionId: '127.0.0.1:9092-127.0.0.1:50000-0',
  listener: 'PLAINTEXT',
  principal: 'User:ANONYMOUS',
  tokenAuthenticated: false,
  clientAddress: '127.0.0.1',
  clientPort: 50_000,
  localAddress: '127.0.0.1',
  localPort: 9092,
  clientSoftwareName: 'unknown',
  clientSoftwareVersion: 'unknown',
  isPipelining: false,
  hasEnded: false,
  endListeners: new Set(),
  closeListeners: new Set(),
}

/**
 * Sends an encoded request through the dispatcher and decodes the response.
 * @param others additional handlers for the dispatcher
 */
export async function sendRequest(
  handler: Handler,
  version: number,
  body: object,
  others: readonly Handler[] = [],
): Promise<Body> {
  const { request, response } = handler
  const header = { correlationId: 7, clientId: 'test' }
  const frame = Buffer.concat(encodeRequestFrame(request, version, header, body))
  const handlers = [...others, handler]
  const dispatcher = new RequestDispatcher({ handlers, logger: silentLogger })
  const outcome = await dispatcher.dispatch(frame.subarray(4), peer)
  if (outcome.close) throw new Error('the connection was closed')
  const payload = Buffer.concat(outcome.frame).subarray(4)
  const { end } = decode(ResponseHeader, responseHeaderVersion(request.key, version), payload)
  return decode(response, version, payload, end).value as Body
}
