import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { CompressionType, type RecordInput } from '../../../src/protocol/records/index.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import { joinBody, syncBody } from '../../support/requests/group-requests.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Ledger, send, textOf } from './ledger.ts'
import {
  APPEND_TIME,
  CODECS,
  CONFIGURED_GROUP,
  IDEMPOTENT,
  MEMBERS,
  PLAIN,
  SIMPLE,
  TOPICS,
  TRIMMED,
} from './names.ts'

const MESSAGE_TOO_LARGE = 10
const OUT_OF_ORDER_SEQUENCE_NUMBER = 45
const MEMBER_ID_REQUIRED = 79

const RECORDS_PER_BATCH = 8
const RECORD_BYTES = 8000
/** Three segments of the minimum size. */
const FIRST_ROUND_BATCHES = 48
/** Enough to roll a segment occasionally. */
const LATER_ROUND_BATCHES = 8
const SESSION_TIMEOUT_MS = 5 * 60 * 1000

export type ReportProblem = (problem: string) => void

interface Producer {
  readonly producerId: number
  sequence: number
  last: { readonly batch: Buffer; readonly baseOffset: number }
}

/** The client workload that runs against each successive broker on the same directory. */
export class Workload {
  #round = 0
  readonly #producers: Producer[] = []
  #member: Body | undefined
  private readonly ledger: Ledger

  constructor(ledger: Ledger) {
    this.ledger = ledger
  }

  /** Creates the topics. */
  async prepare(session: Session): Promise<void> {
    for (const [name, { partitions, configs }] of Object.entries(TOPICS)) {
      await createTopic(session, name, partitions, configs)
    }
  }

  /** @param stopsCleanly whether the broker will be shut down cleanly */
  async round(
    session: Session,
    reportProblem: ReportProblem,
    stopsCleanly: boolean,
  ): Promise<void> {
    await this.#records(session)
    await this.#appendTime(session)
    await this.#idempotence(session, reportProblem)
    await this.#deleteRecords(session, reportProblem, stopsCleanly)
    await this.#deletion(session)
    await this.#offsets(session)
    await this.#membership(session, reportProblem)
    await this.#configs(session)
    this.#round++
  }

  async #records(session: Session): Promise<void> {
    const batches = this.#round === 0 ? FIRST_ROUND_BATCHES : LATER_ROUND_BATCHES
    for (let i = 0; i < batches; i++) {
      for (let partition = 0; partition < TOPICS[PLAIN]!.partitions; partition++) {
        await this.ledger.produce(
          session,
          PLAIN,
          partition,
          this.ledger.batchOf(this.#textRecords(i)),
        )
      }
      for (const compression of Object.values(CompressionType)) {
        const batch = this.ledger.batchOf(this.#textRecords(i), { compression })
        await this.ledger.produce(session, CODECS, compression, batch)
      }
    }
  }

  #textRecords(batch: number): RecordInput[] {
    return Array.from({ length: RECORDS_PER_BATCH }, (_, i) => ({
      key: i % 2 ? Buffer.from(`key ${i}`) : null,
      value: textOf(`${this.#round} ${batch} ${i}`, RECORD_BYTES),
      headers: i % 3 ? [] : [{ key: 'round', value: Buffer.from(`${this.#round}`) }],
    }))
  }

  async #appendTime(session: Session): Promise<void> {
    for (const compression of [CompressionType.NONE, CompressionType.ZSTD]) {
      const batch = this.ledger.batchOf(this.#textRecords(0), { compression })
      const { errorCode } = await send(session, APPEND_TIME, 0, batch)
      if (errorCode !== 0) throw new Error(`produce to ${APPEND_TIME}: ${errorCode}`)
    }
  }

  /** Checks that producer state survives: duplicates are recognized and sequence gaps are rejected. */
  async #idempotence(session: Session, reportProblem: ReportProblem): Promise<void> {
    for (const producer of this.#producers) {
      const { batch, baseOffset } = producer.last
      const repeated = await send(session, IDEMPOTENT, 0, batch)
      if (repeated.errorCode !== 0 || repeated.baseOffset !== baseOffset) {
        reportProblem(
          `the retry of the batch at offset ${baseOffset} was not deduplicated: ${JSON.stringify(repeated)}`,
        )
      }
      const gap = this.#idempotentBatch(producer, producer.sequence + 1)
      const { errorCode } = await send(session, IDEMPOTENT, 0, gap)
      if (errorCode !== OUT_OF_ORDER_SEQUENCE_NUMBER)
        reportProblem(`a sequence gap returned error code ${errorCode}`)
    }
    const { producerId } = await session.requestUnrecorded(
      ApiKey.InitProducerId,
      4,
      { transactionalId: null, transactionTimeoutMs: 0 },
      { until: (body) => body.errorCode === 0 },
    )
    if (this.#producers.some((each) => each.producerId === producerId)) {
      reportProblem(`producer id ${producerId} was allocated twice`)
    }
    const last = { batch: Buffer.alloc(0), baseOffset: -1 }
    this.#producers.push({ producerId, sequence: 0, last })
    for (const producer of this.#producers) {
      for (let i = 0; i < 3; i++) await this.#produceNext(session, producer)
    }
  }

  async #produceNext(session: Session, producer: Producer): Promise<void> {
    const batch = this.#idempotentBatch(producer, producer.sequence)
    const baseOffset = await this.ledger.produce(session, IDEMPOTENT, 0, batch)
    producer.sequence += 2
    producer.last = { batch, baseOffset }
  }

  #idempotentBatch({ producerId }: Producer, baseSequence: number): Buffer {
    const records = [{ value: Buffer.from(`${baseSequence}`) }, { value: Buffer.from('next') }]
    return this.ledger.batchOf(records, { producerId, producerEpoch: 0, baseSequence })
  }

  async #deleteRecords(
    session: Session,
    reportProblem: ReportProblem,
    stopsCleanly: boolean,
  ): Promise<void> {
    const value = (bytes: number) => [{ value: textOf('trimmed', bytes) }]
    let offset = 0
    for (let i = 0; i < 4; i++) {
      offset = await this.ledger.produce(session, TRIMMED, 0, this.ledger.batchOf(value(100)))
    }
    const { errorCode } = await send(session, TRIMMED, 0, this.ledger.batchOf(value(2100)))
    if (errorCode !== MESSAGE_TOO_LARGE)
      reportProblem(`an oversized batch returned error code ${errorCode}`)
    // A crash may lose the new log start offset.
    if (!stopsCleanly) return
    const { topics } = await session.requestUnrecorded(ApiKey.DeleteRecords, 2, {
      topics: [{ name: TRIMMED, partitions: [{ partitionIndex: 0, offset: offset - 1 }] }],
      timeoutMs: 10_000,
    })
    const deleted = topics[0].partitions[0].errorCode
    if (deleted !== 0) throw new Error(`delete from ${TRIMMED}: ${deleted}`)
  }

  /** Creates and deletes a topic before the next broker starts. */
  async #deletion(session: Session): Promise<void> {
    const name = `gone-${this.#round}`
    await createTopic(session, name)
    await this.ledger.produce(session, name, 0, this.ledger.batchOf(this.#textRecords(0)))
    const { responses } = await session.requestUnrecorded(ApiKey.DeleteTopics, 5, {
      topicNames: [name],
      timeoutMs: 10_000,
    })
    if (responses[0].errorCode !== 0) throw new Error(`delete ${name}: ${responses[0].errorCode}`)
  }

  async #offsets(session: Session): Promise<void> {
    await awaitGroup(session, SIMPLE)
    await commit(
      session,
      { groupId: SIMPLE, generationIdOrMemberEpoch: -1, memberId: '' },
      this.#round,
    )
  }

  /** Checks that the member from the previous broker is still known, and starts a new generation. */
  async #membership(session: Session, reportProblem: ReportProblem): Promise<void> {
    await awaitGroup(session, MEMBERS)
    if (this.#member) {
      const { memberId, generationId } = this.#member
      const request = { groupId: MEMBERS, generationId, memberId }
      const { errorCode } = await session.requestUnrecorded(ApiKey.Heartbeat, 4, request)
      if (errorCode !== 0)
        reportProblem(`the existing member's heartbeat failed with error ${errorCode}`)
    }
    const memberId = this.#member?.memberId ?? ''
    let joined = await join(session, memberId)
    if (joined.errorCode === MEMBER_ID_REQUIRED) joined = await join(session, joined.memberId)
    if (joined.errorCode !== 0) throw new Error(`join: ${joined.errorCode}`)
    const synced = await session.requestUnrecorded(ApiKey.SyncGroup, 5, syncBody(MEMBERS, joined))
    if (synced.errorCode !== 0) throw new Error(`sync: ${synced.errorCode}`)
    if (this.#member && joined.generationId <= this.#member.generationId) {
      reportProblem(`generation ${joined.generationId} after ${this.#member.generationId}`)
    }
    this.#member = joined
    const generationIdOrMemberEpoch = joined.generationId
    const member = { groupId: MEMBERS, memberId: joined.memberId, generationIdOrMemberEpoch }
    await commit(session, member, this.#round)
  }

  async #configs(session: Session): Promise<void> {
    const round = this.#round
    const set = (resourceType: number, resourceName: string, name: string, value: number) => ({
      resourceType,
      resourceName,
      configs: [{ name, configOperation: 0, value: `${value + round}` }],
    })
    const { responses } = await session.requestUnrecorded(ApiKey.IncrementalAlterConfigs, 1, {
      resources: [
        set(2, PLAIN, 'max.message.bytes', 1_500_000),
        set(4, '1', 'message.max.bytes', 1_400_000),
        set(4, '', 'log.retention.ms', 1_000_000_000),
        set(32, CONFIGURED_GROUP, 'consumer.session.timeout.ms', 46_000),
      ],
      validateOnly: false,
    })
    for (const { errorCode, errorMessage } of responses) {
      if (errorCode !== 0) throw new Error(`configs: ${errorMessage}`)
    }
  }
}

const join = (session: Session, memberId: string): Promise<Body> =>
  session.requestUnrecorded(
    ApiKey.JoinGroup,
    7,
    joinBody(MEMBERS, { memberId, sessionTimeoutMs: SESSION_TIMEOUT_MS }),
  )

/** Waits until a group can be used. */
export async function awaitGroup(session: Session, groupId: string): Promise<void> {
  await session.requestUnrecorded(
    ApiKey.FindCoordinator,
    3,
    { key: groupId, keyType: 0 },
    { until: (body) => body.errorCode === 0 },
  )
  await session.requestUnrecorded(
    ApiKey.OffsetFetch,
    7,
    { groupId, topics: [] },
    { until: (body) => body.errorCode === 0 },
  )
}

/** Commits two offsets of {@link PLAIN}. */
export async function commit(session: Session, member: object, round: number): Promise<void> {
  const partitions = [
    { partitionIndex: 0, committedOffset: BigInt(round), committedMetadata: `round ${round}` },
    {
      partitionIndex: 1,
      committedOffset: 2n ** 40n,
      committedLeaderEpoch: 3,
      committedMetadata: '',
    },
  ]
  const topics = [{ name: PLAIN, partitions }]
  const response = await session.requestUnrecorded(ApiKey.OffsetCommit, 9, { ...member, topics })
  for (const { errorCode } of response.topics[0].partitions) {
    if (errorCode !== 0) throw new Error(`commit: ${errorCode}`)
  }
}
