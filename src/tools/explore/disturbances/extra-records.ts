import type { HandlerResponse } from '../../../network/handler.ts'
import type { Exchange, Proceed, RequestInterceptor } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import { KafkaError } from '../../../protocol/errors.ts'
import { type BatchInput, buildBatch, type RecordInput } from '../../../protocol/records/index.ts'
import { EndTxnRequest, EndTxnResponse } from '../../../protocol/schema/end-txn.ts'
import { ProduceRequest, ProduceResponse } from '../../../protocol/schema/produce.ts'
import { Admin } from '../../admin/admin.ts'
import { errorCodesIn } from '../../cluster-client/response-errors.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { Sample } from '../evidence/traffic.ts'
import { type ExtraRecords, isPoison } from '../planning/plan.ts'
import type { TrialClock } from '../trial/trial-clock.ts'
import { poisoned } from './poison.ts'

const TRANSACTIONAL_ID = 'samsa-explore'
/** With these versions, the broker adds the partition to the transaction (KIP-890). */
const PRODUCE_VERSION = 12
const END_TXN_VERSION = 5
const TIMEOUT_MS = 30_000
const POLL_MS = 10
/** A JSON field such as `"id": 7` or `"orderId": "a1"`, without its closing quote. */
const ID_FIELD = /"(?:id|\w*(?:_id|Id|ID))"\s*:\s*(?:[1-9]\d*|"(?:[^"\\]|\\.)*)/g
const ID_SUFFIX = '999'

/**
 * Writes a tombstone, a poison record or an aborted transaction, modelled on a record of the undisturbed run.
 * The first two directly precede that record, so that the final state of its key does not change.
 */
export class ExtraRecordWriter implements RequestInterceptor {
  #writing: Promise<void> | undefined
  readonly extra: ExtraRecords
  readonly sample: Sample
  private readonly running: () => LocalBrokers
  private readonly clock: TrialClock
  private readonly nowMs: () => number
  /** Whether the consumer would receive a record that is written now. */
  private readonly isReceiving: () => boolean

  constructor(
    extra: ExtraRecords,
    sample: Sample,
    running: () => LocalBrokers,
    clock: TrialClock,
    nowMs: () => number,
    isReceiving: () => boolean,
  ) {
    this.extra = extra
    this.sample = sample
    this.running = running
    this.clock = clock
    this.nowMs = nowMs
    this.isReceiving = isReceiving
  }

  /** Precedes the test's records, also if the test has only just created the topic. */
  intercept({ context }: Exchange, proceed: Proceed): HandlerResponse<unknown> {
    if (context.apiKey !== ApiKey.Produce) return proceed()
    return this.writeIfDue().then(() => proceed())
  }

  async run(): Promise<void> {
    while (!this.clock.isOver && this.#writing === undefined) {
      await this.writeIfDue()
      await this.clock.wait(POLL_MS)
    }
  }

  async writeIfDue(): Promise<void> {
    const { kind, topic } = this.extra
    const { partition, offset } = this.sample
    if (!this.isReceiving()) return
    const running = this.running()
    if (!running.services.metadata.topicsByName.get(topic)?.partitions.has(partition)) return
    const endOffset = running.log(topic, partition)?.logEndOffset ?? 0
    if (kind === 'aborted-later' ? endOffset > offset : endOffset === offset) {
      this.#writing ??= this.#write()
    }
    await this.#writing
  }

  async #write(): Promise<void> {
    const { extra } = this
    const { key, value, headers } = this.sample
    try {
      if (isPoison(extra))
        await this.#produce({ records: [{ key, value: poisoned(extra.kind, value!), headers }] })
      else if (extra.kind === 'tombstone') await this.#produce({ records: [{ key }] })
      else await this.#writeAborted()
      this.clock.fire(this.extra)
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      this.clock.note(`cannot add records to ${this.extra.topic}: ${error.message}`)
    }
  }

  /** A copy is invisible to a service that deduplicates, so a second record has other ids. */
  async #writeAborted(): Promise<void> {
    const { key, value, headers } = this.sample
    const records: RecordInput[] = [
      { key, value, headers },
      { key: withOtherIds(key), value: withOtherIds(value), headers },
    ]
    const identity = await new Admin(this.running).initProducerId(TRANSACTIONAL_ID)
    await this.#produce({ ...identity, records, baseSequence: 0, transactional: true })
    const request = { ...identity, transactionalId: TRANSACTIONAL_ID, committed: false }
    check(await this.running().client.send(EndTxnRequest, EndTxnResponse, END_TXN_VERSION, request))
  }

  async #produce(batch: BatchInput): Promise<void> {
    const records = buildBatch({ ...batch, timestamp: this.nowMs() })
    const partitionData = [{ index: this.sample.partition, records }]
    check(
      await this.running().client.send(ProduceRequest, ProduceResponse, PRODUCE_VERSION, {
        transactionalId: batch.transactional ? TRANSACTIONAL_ID : null,
        acks: -1,
        timeoutMs: TIMEOUT_MS,
        topicData: [{ name: this.extra.topic, partitionData }],
      }),
    )
  }
}

function check(response: unknown): void {
  const [code] = errorCodesIn(response)
  if (code !== undefined) throw new KafkaError(code)
}

/** Changes the id fields of JSON, or the first word of plain text. Binary data stays as it is. */
function withOtherIds(bytes: Buffer | null): Buffer | null {
  const text = bytes?.toString('latin1')
  if (text === undefined || /[^\t\n\r -\xff]/.test(text)) return bytes
  const pattern = /^\s*[[{]/.test(text) ? ID_FIELD : /[\w-]+/
  return Buffer.from(text.replace(pattern, `$&${ID_SUFFIX}`), 'latin1')
}
