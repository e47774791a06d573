// The disturbances of one trial, their replay ids and their descriptions.
import type { ErrorName } from '../../../protocol/errors.ts'
import { counted, formatDuration } from '../../../util/format.ts'

const COMMITS = ['OffsetCommit', 'TxnOffsetCommit', 'ShareAcknowledge'] as const
const WRITES = ['Produce', 'EndTxn', ...COMMITS] as const
const ALL = ['Fetch', ...WRITES] as const

const SETUP = [
  'Metadata',
  'FindCoordinator',
  'JoinGroup',
  'SyncGroup',
  'Heartbeat',
  'ConsumerGroupHeartbeat',
  'OffsetFetch',
  'ListOffsets',
  'InitProducerId',
  'AddPartitionsToTxn',
  'AddOffsetsToTxn',
] as const

/** The APIs that move records or offsets. `Fetch` includes ShareFetch. */
export type DataApi = (typeof ALL)[number]
/** The APIs with which a client finds brokers, joins a group, and prepares fetches and transactions. */
export type SetupApi = (typeof SETUP)[number]
export type StepApi = DataApi | SetupApi

export const isSetup = (api: string | undefined): api is SetupApi =>
  SETUP.some((each) => each === api)

const COORDINATOR = [
  'NOT_COORDINATOR',
  'COORDINATOR_LOAD_IN_PROGRESS',
  'COORDINATOR_NOT_AVAILABLE',
] as const
const TRANSACTION = ['NOT_COORDINATOR', 'CONCURRENT_TRANSACTIONS', ...COORDINATOR.slice(1)] as const

/** The retriable errors of each API while leaders, coordinators and disks change. The first is the default. */
export const ERRORS: Readonly<Record<StepApi, readonly ErrorName[]>> = {
  Produce: [
    'NOT_LEADER_OR_FOLLOWER',
    'NOT_ENOUGH_REPLICAS',
    'UNKNOWN_TOPIC_OR_PARTITION',
    'KAFKA_STORAGE_ERROR',
  ],
  Fetch: [
    'NOT_LEADER_OR_FOLLOWER',
    'FENCED_LEADER_EPOCH',
    'UNKNOWN_LEADER_EPOCH',
    'KAFKA_STORAGE_ERROR',
  ],
  OffsetCommit: COORDINATOR,
  TxnOffsetCommit: COORDINATOR,
  EndTxn: TRANSACTION,
  ShareAcknowledge: [],
  Metadata: ['LEADER_NOT_AVAILABLE'],
  FindCoordinator: ['COORDINATOR_NOT_AVAILABLE'],
  JoinGroup: COORDINATOR,
  SyncGroup: ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'],
  Heartbeat: ['NOT_COORDINATOR', 'COORDINATOR_NOT_AVAILABLE'],
  ConsumerGroupHeartbeat: COORDINATOR,
  OffsetFetch: COORDINATOR,
  ListOffsets: ['NOT_LEADER_OR_FOLLOWER', 'OFFSET_NOT_AVAILABLE'],
  InitProducerId: TRANSACTION,
  AddPartitionsToTxn: TRANSACTION,
  AddOffsetsToTxn: TRANSACTION,
}

export const isCommit = (api: StepApi): boolean => COMMITS.some((each) => each === api)

/** For each kind of disturbance that starts at a request, the APIs that it applies to. */
const REQUEST_KINDS = {
  'kill-before': WRITES,
  'kill-after': WRITES,
  'kill-during': ['Fetch'],
  'kill-at-commit': ['Fetch'],
  split: ['Fetch'],
  'lose-response': [...ALL, ...SETUP],
  error: ['Produce', 'Fetch', 'EndTxn', 'OffsetCommit', 'TxnOffsetCommit', ...SETUP],
  'error-after': ['Produce'],
  slow: [...ALL, ...SETUP],
  outage: ALL,
  rebalance: [...ALL, 'SyncGroup'],
  evict: [...ALL, 'SyncGroup'],
  pause: ALL,
  sigterm: ALL,
  'second-instance': ['Fetch'],
  handover: ['Fetch'],
  'move-leader': ALL,
  'move-coordinator': [...ALL, ...SETUP],
  'stop-leader': ALL,
  'stop-coordinator': ALL,
} as const satisfies Record<string, readonly StepApi[]>

const POISON_KINDS = ['poison-truncated', 'poison-utf8', 'poison-schema'] as const
export type PoisonKind = (typeof POISON_KINDS)[number]
const RECORD_KINDS = ['tombstone', 'aborted', 'aborted-later', ...POISON_KINDS] as const
const MAX_DURATION_MS = 3_600_000

export interface RequestDisturbance {
  readonly kind: keyof typeof REQUEST_KINDS
  readonly api: StepApi
  /** Empty for any topic. */
  readonly topic: string
  /**
   * The number of the record (Produce and Fetch) or request, from 1. Record numbers do not depend on
   * batching. In a pair, the count restarts after the first disturbance.
   */
  readonly nth: number
  /** The duration, if the kind has one; otherwise 0. */
  readonly ms: number
  /** The error, unless it is the default of the API. */
  readonly error?: ErrorName | undefined
}

export interface Hold {
  readonly kind: 'hold'
  readonly topic: string
  /** Undefined for all partitions. */
  readonly partition: number | undefined
}

export interface ExtraRecords {
  readonly kind: (typeof RECORD_KINDS)[number]
  readonly topic: string
}

export type Disturbance =
  | RequestDisturbance
  | Hold
  | ExtraRecords
  | { readonly kind: 'partitions' }
  | { readonly kind: 'cluster' }

export type Plan = readonly Disturbance[]

export const isAtRequest = (each: Disturbance): each is RequestDisturbance => 'api' in each

export const isExtraRecords = (each: Disturbance): each is ExtraRecords =>
  RECORD_KINDS.some((kind) => kind === each.kind)

export const isPoison = (each: Disturbance): each is ExtraRecords & { kind: PoisonKind } =>
  POISON_KINDS.some((kind) => kind === each.kind)

export const addsInstance = ({ kind }: Disturbance): boolean =>
  kind === 'second-instance' || kind === 'handover'

export const needsSignals = (each: Disturbance): boolean =>
  each.kind === 'sigterm' || addsInstance(each)

export const stopsService = (each: Disturbance): boolean =>
  each.kind.startsWith('kill') || needsSignals(each)

export const needsCluster = ({ kind }: Disturbance): boolean => /^(move-|stop-|cluster)/.test(kind)

export const splitsInput = (each: Disturbance): boolean =>
  each.kind === 'split' || each.kind === 'kill-at-commit' || addsInstance(each)

/**
 * Returns a test of whether a plan has a disturbance that a selector names. A selector is a kind, the
 * first word of a kind, an API, or the first fields of an id.
 * @throws TypeError
 */
export function parseSelector(text: string): (plan: Plan) => boolean {
  const apis = Object.keys(ERRORS)
  const kinds = [...Object.keys(REQUEST_KINDS), ...RECORD_KINDS, 'hold', 'partitions']
  if (apis.includes(text)) return (plan) => plan.filter(isAtRequest).some(({ api }) => api === text)
  const [kind = '', api] = text.split(':')
  const hasValidApi = api === undefined || apis.includes(api) || !Object.hasOwn(REQUEST_KINDS, kind)
  if (kinds.includes(kind) && hasValidApi) {
    return (plan) => [':', '+'].some((end) => `+${planId(plan)}+`.includes(`+${text}${end}`))
  }
  const isInFamily = (each: string): boolean => each.startsWith(`${text}-`)
  if (kinds.some(isInFamily)) return (plan) => plan.some((each) => isInFamily(each.kind))
  throw new TypeError(
    `Unknown disturbance '${text}': use an id from a report, an API name, or one of ${kinds.join(', ')}`,
  )
}

/** Returns an id that needs no quoting in a shell, such as `kill-after:OffsetCommit:orders:1`. */
export const planId = (plan: Plan): string => plan.map((each) => fieldsOf(each).join(':')).join('+')

function fieldsOf(each: Disturbance): readonly (string | number)[] {
  if (isAtRequest(each)) {
    const optional = [each.ms > 0 ? `${each.ms}ms` : [], each.error ?? []].flat()
    return [each.kind, each.api, each.topic, each.nth, ...optional]
  }
  if (!('topic' in each)) return [each.kind]
  const hasPartition = each.kind === 'hold' && each.partition !== undefined
  return [each.kind, each.topic, ...(hasPartition ? [each.partition] : [])]
}

/** @throws TypeError */
export function parsePlan(id: string): Plan {
  return id.split('+').map((part) => {
    const parsed = parseDisturbance(part)
    if (parsed !== undefined && planId([parsed]) === part) return parsed
    if (parsed?.kind === 'error' && /:[A-Z_]+$/.test(part)) {
      const errors = ERRORS[parsed.api].join(', ')
      throw new TypeError(
        `Invalid disturbance '${part}': the errors of ${parsed.api} are ${errors}`,
      )
    }
    throw new TypeError(
      `Invalid disturbance '${part}': use an id from a report, such as kill-after:OffsetCommit:orders:1`,
    )
  })
}

function parseDisturbance(text: string): Disturbance | undefined {
  if (text === 'partitions' || text === 'cluster') return { kind: text }
  const atRequest = /^([a-z-]+):(\w+):([\w.-]*):([1-9]\d*)(?::(\d+)ms)?(?::([A-Z_]+))?$/.exec(text)
  if (atRequest !== null) {
    const [, kind = '', api, topic, nth, ms = 0, name] = atRequest
    const apis: readonly string[] =
      Object.entries(REQUEST_KINDS).find(([k]) => k === kind)?.[1] ?? []
    if (!apis.includes(api!) || Number(ms) > MAX_DURATION_MS) return undefined
    if (kind === 'kill-at-commit' && Number(ms) === 0) return undefined
    const error = ERRORS[api as StepApi].find((each) => kind === 'error' && each === name)
    return { kind, api, topic, nth: Number(nth), ms: Number(ms), error } as RequestDisturbance
  }
  const [, kind, topic = '', partition] = /^([a-z-]+):([\w.-]+)(?::(\d+))?$/.exec(text) ?? []
  if (kind === 'hold') return { kind, topic, partition: partition ? Number(partition) : undefined }
  const known = RECORD_KINDS.find((each) => each === kind)
  return known && { kind: known, topic }
}

export const errorOf = ({ kind, api, error }: RequestDisturbance): ErrorName =>
  kind === 'error-after' ? 'REQUEST_TIMED_OUT' : (error ?? ERRORS[api][0]!)

export const describePlan = (plan: Plan): string =>
  plan.length === 0 ? 'undisturbed' : plan.map(describe).join(', then ')

export function describe(each: Disturbance): string {
  if (isAtRequest(each)) return describeAtRequest(each)
  switch (each.kind) {
    case 'hold':
      return `hold back ${each.topic}${each.partition === undefined ? '' : `-${each.partition}`} while other partitions flow`
    case 'tombstone':
      return `add a tombstone to ${each.topic}`
    case 'aborted':
      return `add an aborted transaction before the records of ${each.topic}`
    case 'aborted-later':
      return `add an aborted transaction after the first records of ${each.topic}`
    case 'poison-truncated':
      return `add a record with a truncated value to ${each.topic}`
    case 'poison-utf8':
      return `add a record with invalid UTF-8 to ${each.topic}`
    case 'poison-schema':
      return `add a record with an unknown schema id to ${each.topic}`
    case 'cluster':
      return 'only use three brokers'
    case 'partitions':
      return 'triple the number of partitions'
  }
}

function describeAtRequest(each: RequestDisturbance): string {
  const request = describeRequest(each)
  const duration = formatDuration(each.ms)
  switch (each.kind) {
    case 'kill-before':
      return each.ms > 0
        ? `stall ${request} for up to ${duration} and kill the service`
        : `kill the service just before ${request}`
    case 'kill-after':
      return `kill the service just after ${request}`
    case 'kill-during':
      return `kill the service ${duration} after ${request}`
    case 'kill-at-commit':
      return `deliver records just before a possible periodic commit at ${duration}, and kill the service after it`
    case 'split':
      return `deliver only ${counted(each.nth, 'record')} of ${each.topic || 'all consumed topics'} at first`
    case 'lose-response':
      return `lose the response to ${request}`
    case 'error':
      return each.ms > 0
        ? `return ${errorOf(each)} for ${duration}, starting at ${request}`
        : `return ${errorOf(each)} for ${request}`
    case 'error-after':
      return `apply ${request} but return ${errorOf(each)}`
    case 'outage':
      return `close all connections for ${duration} at ${request}`
    case 'rebalance':
      return `rebalance the group at ${request}`
    case 'evict':
      return `evict the consumer at ${request}`
    case 'slow':
      return `delay ${request} by ${duration}`
    case 'sigterm':
      return each.ms > 0
        ? `stall ${request} for up to ${duration} and send SIGTERM to the service`
        : `send SIGTERM to the service at ${request}`
    case 'second-instance':
      return `start a second instance after ${request}, and stop it again`
    case 'handover':
      return `start a second instance after ${request}, and stop the owner of the partitions`
    case 'move-leader':
      return `move the partition leaders to another broker at ${request}`
    case 'move-coordinator':
      return `move the coordinators to another broker at ${request}`
    case 'stop-leader':
      return `stop the broker of the partition leaders at ${request}`
    case 'stop-coordinator':
      return `stop the broker of the coordinators at ${request}`
    case 'pause':
      return `only wait ${duration} at ${request}`
  }
}

function describeRequest({ api, topic, nth }: RequestDisturbance): string {
  const where = (word: string) => (topic === '' ? '' : ` ${word} ${topic}`)
  if (api === 'Produce') return `the Produce of record ${nth}${where('to')}`
  if (api === 'Fetch' && topic === '' && nth === 1) return 'the first Fetch'
  if (api === 'Fetch') return `the Fetch of record ${nth}${where('from')}`
  return `${api} ${nth}${where('for')}`
}
