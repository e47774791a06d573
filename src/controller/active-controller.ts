import type { Random } from '../env/random.ts'
import type { Clock } from '../env/time/clock.ts'
import { firstRecords } from '../metadata/bootstrap.ts'
import type { BrokerRegistration } from '../metadata/cluster.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import { METADATA_VERSION } from '../metadata/features.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { MetadataLoader } from '../metadata/loader.ts'
import type { MetadataState } from '../metadata/metadata-state.ts'
import {
  decodeRecord,
  encodeRecord,
  type MetadataRecord,
  type NewRecord,
} from '../metadata/record.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import type { BrokerHeartbeatRequest } from '../protocol/schema/broker-heartbeat.ts'
import type { BrokerRegistrationRequest } from '../protocol/schema/broker-registration.ts'
import type { RaftClient } from '../raft/client.ts'
import { MAX_BATCH_BYTES } from '../raft/records.ts'
import { invariant } from '../util/invariant.ts'
import { BrokerLiveness } from './brokers/broker-liveness.ts'
import { type DecisionContext, MAX_RECORDS_PER_USER_OP, type QuorumView } from './decision.ts'

/** Maximum bytes added by a batch header and by a record's framing. */
const BATCH_OVERHEAD = 100
const RECORD_OVERHEAD = 32

/** Record types that only delimit a metadata transaction. */
const MARKERS: ReadonlySet<string> = new Set([
  'BeginTransactionRecord',
  'EndTransactionRecord',
  'AbortTransactionRecord',
])

/** A record in its encoded form, and as replay will decode it. */
export interface EncodedRecord {
  readonly bytes: Buffer
  readonly record: MetadataRecord
}

export function toEncodedRecord(record: NewRecord): EncodedRecord {
  const bytes = encodeRecord(record)
  return { bytes, record: decodeRecord(bytes) }
}

export interface ActiveControllerOptions {
  readonly raft: RaftClient
  /** Replays committed records on this node. It receives them decoded, to avoid decoding twice. */
  readonly loader: Pick<MetadataLoader, 'expect'>
  readonly quorum: QuorumView
  readonly config: BrokerConfig
  readonly random: Random
  readonly ownsBrokers?: boolean | undefined
  /** The epoch in which this node is the leader. */
  readonly epoch: number
  /** The committed state. The controller takes ownership of it. */
  readonly state: MetadataState
}

/**
 * The controller's state for one leader epoch: the metadata including uncommitted records, and
 * broker liveness, which is not in the log. Discarded when leadership is lost.
 */
export class ActiveController {
  readonly epoch: number
  readonly liveness: BrokerLiveness
  readonly #state: MetadataState
  readonly #options: ActiveControllerOptions
  /** Offset of the last appended record. */
  #lastOffset: number
  #appending = false

  constructor(options: ActiveControllerOptions, nowMs: number) {
    const { config, state } = options
    this.#options = options
    this.epoch = options.epoch
    this.#state = state
    state.discardChanges()
    this.#lastOffset = state.provenance.offset
    this.liveness = new BrokerLiveness(config.get('broker.session.timeout.ms'))
    for (const { id, inControlledShutdown } of state.brokers.values()) {
      if (id === config.nodeId || options.ownsBrokers) this.liveness.addLocal(id, nowMs)
      else this.liveness.add(id, nowMs)
      if (inControlledShutdown) this.liveness.setShutdownOffset(id, this.#lastOffset)
    }
  }

  get image(): MetadataImage {
    return this.#state
  }

  /** Whether an append is in progress. No other append may come between its batches. */
  get isAppending(): boolean {
    return this.#appending
  }

  get lastOffset(): number {
    return this.#lastOffset
  }

  context(clock: Clock): DecisionContext {
    const { config, random, raft, quorum } = this.#options
    const { liveness } = this
    const nextOffset = raft.logEndOffset
    return {
      image: this.#state,
      config,
      liveness,
      quorum,
      random,
      nowMs: clock.now(),
      monotonicMs: clock.monotonicMs(),
      nextOffset,
    }
  }

  /**
   * Applies the records to the in-memory state and appends them to the log.
   *
   * @returns the offset that must be committed for the decision to take effect
   * @throws KafkaError if indivisible records do not fit in one batch
   * @throws NotLeaderError if this node is no longer the leader
   */
  append(records: readonly EncodedRecord[], divisible = false): number {
    const { raft, loader } = this.#options
    const batches = divideIntoBatches(records)
    if (batches.length > 1 && !divisible) {
      throw new KafkaError(
        ErrorCode.UNKNOWN_SERVER_ERROR,
        `${records.length} records exceed the maximum size of an atomic batch`,
      )
    }
    for (const { record } of records) {
      if (!MARKERS.has(record.type)) this.#state.replay(record)
    }
    // The delta is not used here and would otherwise accumulate.
    this.#state.discardChanges()
    this.#appending = true
    try {
      for (const batch of batches) {
        const bytes = batch.map((each) => each.bytes)
        loader.expect(
          bytes,
          batch.map(({ record }) => record),
        )
        const lastOffset = raft.scheduleAppend(this.epoch, bytes)
        invariant(lastOffset > this.#lastOffset, 'the controller appends after its replayed state')
        this.#lastOffset = lastOffset
      }
    } finally {
      this.#appending = false
    }
    return this.#lastOffset
  }

  onRegistration({ brokerId }: BrokerRegistrationRequest, nowMs: number): void {
    this.liveness.add(brokerId, nowMs)
  }

  onHeartbeat(request: BrokerHeartbeatRequest, shouldShutDown: boolean, nowMs: number): void {
    const { brokerId, currentMetadataOffset } = request
    if (shouldShutDown) {
      this.liveness.remove(brokerId)
      return
    }
    this.liveness.touch(brokerId, nowMs, currentMetadataOffset)
    const isStopping = this.#state.brokers.get(brokerId)?.inControlledShutdown
    if (isStopping && this.liveness.shutdownOffset(brokerId) === undefined) {
      this.liveness.setShutdownOffset(brokerId, this.#lastOffset)
    }
  }

  /** Returns the earliest session expiry of the unfenced brokers in ms, if there are any. */
  nextSessionExpiryMs(): number | undefined {
    return this.liveness.nextExpiryMs(this.#unfenced().map(({ id }) => id))
  }

  /** Finds an unfenced broker whose session has expired. */
  findStaleBroker(nowMs: number): BrokerRegistration | undefined {
    return this.#unfenced().find(({ id }) => this.liveness.isExpired(id, nowMs))
  }

  #unfenced(): BrokerRegistration[] {
    return [...this.#state.brokers.values()].filter(({ fenced }) => !fenced)
  }
}

/** Splits the records, in order, into as few batches as possible. */
function divideIntoBatches(records: readonly EncodedRecord[]): EncodedRecord[][] {
  const batches: EncodedRecord[][] = []
  let bytes = 0
  for (const record of records) {
    const size = record.bytes.length + RECORD_OVERHEAD
    const last = batches.at(-1)
    if (last && last.length < MAX_RECORDS_PER_USER_OP && bytes + size <= MAX_BATCH_BYTES) {
      last.push(record)
      bytes += size
    } else {
      batches.push([record])
      bytes = BATCH_OVERHEAD + size
    }
  }
  return batches
}

/**
 * Returns the first records that a new active controller writes (Kafka's
 * `ActivationRecordsGenerator`). They abort an unfinished metadata transaction and bootstrap an
 * empty log.
 *
 * @param inTransaction whether the committed log ends inside a metadata transaction (KIP-868)
 * @param bootstrap the records in `bootstrap.checkpoint`
 */
export function activationRecords(
  image: MetadataImage,
  inTransaction: boolean,
  bootstrap: readonly NewRecord[],
  config: BrokerConfig,
): NewRecord[] {
  const records: NewRecord[] = []
  if (inTransaction) {
    records.push({
      type: 'AbortTransactionRecord',
      version: 0,
      data: { reason: 'Controller failover' },
    })
  }
  if (!image.features.has(METADATA_VERSION)) {
    records.push(...firstRecords(bootstrap, config.text('min.insync.replicas') ?? '1'))
  }
  return records
}
