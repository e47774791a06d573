import {
  CLOSE_CONNECTION,
  type HandlerResponse,
  NO_RESPONSE,
  PooledResponse,
  releaseResponse,
} from '../../../network/handler.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { fetchingReplica } from '../../../protocol/fetch-replica.ts'
import { batchSize, MAGIC_V2, magic } from '../../../protocol/records/index.ts'
import type { FetchRequest, FetchResponse } from '../../../protocol/schema/fetch.ts'
import { errorCodeOf } from './check-spec.ts'
import type { Struct } from './entities.ts'
import { applyFault, type Call } from './fault-handlers.ts'
import type { ControlledFetch, FetchControls } from './fetch-controls.ts'

type Response = HandlerResponse<unknown>
type FetchedPartition = FetchResponse['responses'][number]['partitions'][number]

/** A fault and a Fetch or ShareFetch request that it may fire on. */
export interface FetchCall extends Call {
  readonly controls: FetchControls
  readonly control: ControlledFetch
}

/** Applies a fault that depends on the partitions or records of a fetch, which only its handler knows. */
export function applyFetchFault(call: FetchCall): Response | Promise<Response> {
  const { spec } = call.fault
  if (spec.kind === 'hold') return hold(call)
  if (spec.kind === 'corrupt') {
    return changeRecords(call, (each) => ({ ...each, records: withBadCrc(each.records!) }))
  }
  if (spec.kind !== 'error') return call.matcher.records ? onRecords(call) : onPartitions(call)
  const errorCode = errorCodeOf(spec.error)
  if (call.matcher.records === undefined) return failPartitions(call, errorCode)
  const empty = { records: Buffer.alloc(0), abortedTransactions: null, acquiredRecords: [] }
  return changeRecords(call, (each) => ({ ...each, ...empty, errorCode }))
}

/**
 * Calls `check` for each partition of the fetch. An incremental request omits most of them.
 *
 * @param check returns an error code to fail the partition
 */
function checkPartitions(
  { exchange: { context }, matcher }: Call,
  check: (isSelected: boolean) => number | undefined,
): void {
  const before = context.refusePartition
  context.refusePartition = (topic, partition) =>
    before?.(topic, partition) ?? check(matcher.isPartition(topic, partition))
}

function failPartitions(call: Call, errorCode: number): Response | Promise<Response> {
  let fires: boolean | undefined
  checkPartitions(call, (isSelected) => {
    if (!isSelected) return undefined
    fires ??= call.fire()
    return fires ? errorCode : undefined
  })
  return call.proceed()
}

/** Withholding records from a follower would stall producers too. */
const isFollower = ({ exchange }: Call): boolean =>
  exchange.context.apiKey === ApiKey.Fetch && fetchingReplica(exchange.request as FetchRequest) >= 0

function hold(call: FetchCall): Response | Promise<Response> {
  const { fault, matcher, control } = call
  if (isFollower(call)) return call.proceed()
  const found = new Set<boolean>()
  checkPartitions(call, (isSelected) => void found.add(isSelected))
  control.beforeReading.push(() => found.has(true) && call.fire())
  control.withheld.push((topic, index) => fault.isActive && matcher.isPartition(topic, index))
  return call.proceed()
}

/**
 * Starts the handler to learn which partitions the fetch covers. A delay withholds the selected ones if there
 * are others. Any other fault affects the whole request.
 */
async function onPartitions(call: FetchCall): Promise<Response> {
  const { fault, matcher, controls, control, exchange } = call
  const { peer } = exchange.context
  if (controls.isDelaying(peer, fault)) return call.proceed()
  const found = new Set<boolean>()
  checkPartitions(call, (isSelected) => void found.add(isSelected))
  const isWhole = new Promise<boolean>((resolve) => {
    control.beforeReading.push(() => {
      const { spec } = fault
      const isPartial = spec.kind === 'delay' && found.size === 2 && !isFollower(call)
      if (isPartial && call.fire()) controls.delay(control, peer, fault, matcher, spec.ms)
      resolve(!isPartial && found.has(true))
    })
  })
  const response = call.proceed()
  const isRefused = Promise.resolve(response).then(() => false)
  return (await Promise.race([isWhole, isRefused])) ? applyToResponse(call, response) : response
}

/** Fires if the response contains a selected record. */
async function onRecords(call: Call): Promise<Response> {
  const response = await call.proceed()
  const message = messageOf(response)
  const hasRecord = message?.responses.some((topic) =>
    topic.partitions.some((partition) => hasSelectedRecords(call, topic, partition)),
  )
  return hasRecord ? applyToResponse(call, response) : response
}

/** Applies a fault to a fetch whose handler has already started, and releases a response that it drops. */
async function applyToResponse(
  call: Call,
  response: Response | Promise<Response>,
): Promise<Response> {
  let isUsed = false
  const proceed = (): Response | Promise<Response> => {
    isUsed = true
    return response
  }
  try {
    return await applyFault({ ...call, proceed })
  } finally {
    if (!isUsed) void Promise.resolve(response).then(releaseResponse)
  }
}

function hasSelectedRecords(
  { matcher }: Call,
  { topic, topicId }: FetchResponse['responses'][number],
  { records, partitionIndex }: FetchedPartition,
): boolean {
  if (records === null || records.length === 0) return false
  if (!matcher.isPartition(topic || matcher.broker.topicNames(topicId), partitionIndex))
    return false
  return matcher.records?.(records) ?? true
}

function messageOf(response: Response): FetchResponse | undefined {
  if (response === NO_RESPONSE || response === CLOSE_CONNECTION) return undefined
  return (response instanceof PooledResponse ? response.message : response) as FetchResponse
}

/** Changes the partitions of the response that have selected records. */
async function changeRecords(
  call: Call,
  change: (partition: FetchedPartition) => Struct,
): Promise<Response> {
  const response = await call.proceed()
  const message = messageOf(response)
  if (message === undefined) return response
  let fires: boolean | undefined
  const responses = message.responses.map((topic) => ({
    ...topic,
    partitions: topic.partitions.map((partition) => {
      if (!hasSelectedRecords(call, topic, partition)) return partition
      fires ??= call.fire()
      return fires ? change(partition) : partition
    }),
  }))
  const changed = { ...message, responses }
  return response instanceof PooledResponse
    ? new PooledResponse(changed, response.release)
    : changed
}

/** Position of the CRC in a v2 batch, and in a v0 or v1 message. */
const CRC_AT = 17
const LEGACY_CRC_AT = 12
/** Bytes needed to reach the magic byte and the CRC in every format. */
const COMMON_BYTES = CRC_AT + 4

/** Returns a copy of the batches with invalid CRCs. */
function withBadCrc(records: Buffer | readonly Buffer[]): Buffer {
  const copy = Buffer.concat(Buffer.isBuffer(records) ? [records] : records)
  let at = 0
  while (copy.length - at >= COMMON_BYTES) {
    const crcAt = at + (magic(copy, at) >= MAGIC_V2 ? CRC_AT : LEGACY_CRC_AT)
    copy[crcAt] = copy[crcAt]! ^ 0xff
    at += Math.max(COMMON_BYTES, batchSize(copy, at))
  }
  return copy
}
