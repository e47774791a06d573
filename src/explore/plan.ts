// The disturbances of one trial, their replay ids and their descriptions.
import { counted, formatDuration } from '../wire/format.js'

const COMMITS = ['OffsetCommit', 'TxnOffsetCommit', 'ShareAcknowledge'] as const
const WRITES = ['Produce', 'EndTxn', ...COMMITS] as const
const ALL = ['Fetch', ...WRITES] as const

/** The APIs that move records or offsets. `Fetch` includes ShareFetch. */
export type StepApi = (typeof ALL)[number]

export const isCommit = (api: StepApi): boolean => COMMITS.some((each) => each === api)

/** For each kind of disturbance that starts at a request, the APIs that it applies to. */
const REQUEST_KINDS = {
  'kill-before': WRITES,
  'kill-after': WRITES,
  'kill-during': ['Fetch'],
  split: ['Fetch'],
  'lose-response': ALL,
  error: ['Produce', 'EndTxn', 'OffsetCommit', 'TxnOffsetCommit'],
  'error-after': ['Produce'],
  outage: ALL,
  rebalance: ALL,
  evict: ALL,
  pause: ALL,
} as const satisfies Record<string, readonly StepApi[]>

const RECORD_KINDS = ['tombstone', 'aborted', 'aborted-later'] as const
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

export type Disturbance = RequestDisturbance | Hold | ExtraRecords | { readonly kind: 'partitions' }

export type Plan = readonly Disturbance[]

export const isAtRequest = (each: Disturbance): each is RequestDisturbance => 'api' in each

export const isExtraRecords = (each: Disturbance): each is ExtraRecords =>
  RECORD_KINDS.some((kind) => kind === each.kind)

export const isKill = ({ kind }: Disturbance): boolean => kind.startsWith('kill')

/** Returns an id that needs no quoting in a shell, such as `kill-after:OffsetCommit:orders:1`. */
export const planId = (plan: Plan): string => plan.map((each) => fieldsOf(each).join(':')).join('+')

function fieldsOf(each: Disturbance): readonly (string | number)[] {
  if (isAtRequest(each)) {
    return [each.kind, each.api, each.topic, each.nth, ...(each.ms > 0 ? [`${each.ms}ms`] : [])]
  }
  if (each.kind === 'partitions') return [each.kind]
  const hasPartition = each.kind === 'hold' && each.partition !== undefined
  return [each.kind, each.topic, ...(hasPartition ? [each.partition] : [])]
}

/** @throws TypeError */
export function parsePlan(id: string): Plan {
  return id.split('+').map((part) => {
    const parsed = parseDisturbance(part)
    if (parsed !== undefined && planId([parsed]) === part) return parsed
    throw new TypeError(
      `Invalid disturbance '${part}': use an id from a report, such as kill-after:OffsetCommit:orders:1`,
    )
  })
}

function parseDisturbance(text: string): Disturbance | undefined {
  if (text === 'partitions') return { kind: text }
  const atRequest = /^([a-z-]+):(\w+):([\w.-]*):([1-9]\d*)(?::(\d+)ms)?$/.exec(text)
  if (atRequest !== null) {
    const [, kind = '', api, topic, nth, ms = 0] = atRequest
    const apis: readonly string[] =
      Object.entries(REQUEST_KINDS).find(([k]) => k === kind)?.[1] ?? []
    if (!apis.includes(api!) || Number(ms) > MAX_DURATION_MS) return undefined
    return { kind, api, topic, nth: Number(nth), ms: Number(ms) } as RequestDisturbance
  }
  const [, kind, topic = '', partition] = /^([a-z-]+):([\w.-]+)(?::(\d+))?$/.exec(text) ?? []
  if (kind === 'hold') return { kind, topic, partition: partition ? Number(partition) : undefined }
  const known = RECORD_KINDS.find((each) => each === kind)
  return known && { kind: known, topic }
}

/** Returns the retriable error that Apache Kafka sends while a leader or coordinator changes. */
export function errorOf({ kind, api }: RequestDisturbance) {
  if (kind === 'error-after') return 'REQUEST_TIMED_OUT'
  if (api !== 'Produce') return 'NOT_COORDINATOR'
  return 'NOT_LEADER_OR_FOLLOWER'
}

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
    case 'split':
      return `deliver only ${counted(each.nth, 'record')}${each.topic && ` of ${each.topic}`} at first`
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
