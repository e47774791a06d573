import { pause, systemClock } from '../../../env/time/clock.ts'
import { ErrorCode, KafkaError, requireNone } from '../../../protocol/errors.ts'
import { buildBatch } from '../../../protocol/records/index.ts'
import { ProduceRequest } from '../../../protocol/schema/produce.ts'
import type { ClusterClient } from '../../cluster-client/cluster-client.ts'
import { partitionForKey } from '../../cluster-client/partitioner.ts'
import { ALL, PRODUCE_VERSION, produceRequest, sendBatches } from '../../cluster-client/produce.ts'
import { type Outcome, type ProducerConfig, TOPIC } from '../messages.ts'
import { describeError } from './describe-error.ts'
import { LeaderCache } from './leader-cache.ts'

const INTERVAL_MS = 1500
/** `request.timeout.ms` */
const TIMEOUT_MS = 3000
/** Ordered so that consecutive keys usually hash to different partitions. */
const SAMPLE_KEYS = 'eva ben tia uma ana ida dev gus fay dan nia ray'.split(' ')

/** A producer that sends each record in its own request, and never retries, so that every error is visible. */
export class SandboxProducer {
  config: ProducerConfig = { acks: 'all', isContinuous: true }
  outcome: Outcome = { text: 'No record sent yet' }
  readonly #leaders: LeaderCache
  #sent = 0
  #isClosed = false
  private readonly brokers: ClusterClient

  constructor(brokers: ClusterClient) {
    this.brokers = brokers
    this.#leaders = new LeaderCache(brokers)
    void this.#sendContinuously()
  }

  /** Sends a record. An empty key or value is replaced with a sample. */
  async send(key = '', value = ''): Promise<void> {
    const sample = SAMPLE_KEYS[this.#sent++ % SAMPLE_KEYS.length]!
    try {
      this.outcome = { text: await this.#produce(key || sample, value || `order ${this.#sent}`) }
    } catch (error) {
      this.#leaders.invalidate()
      this.outcome = { text: describeError(error), isError: true }
    }
  }

  close(): void {
    this.#isClosed = true
    this.brokers.close()
  }

  async #sendContinuously(): Promise<void> {
    await pause(systemClock, INTERVAL_MS)
    while (!this.#isClosed) {
      if (this.config.isContinuous) await this.send()
      await pause(systemClock, INTERVAL_MS)
    }
  }

  async #produce(key: string, value: string): Promise<string> {
    const { acks } = this.config
    const record = {
      key: Buffer.from(key),
      value: Buffer.from(value),
      timestamp: systemClock.now(),
    }
    const leaders = await this.#leaders.get()
    const index = partitionForKey(record.key, leaders.length)
    const [leader, partition] = [leaders[index]!, `${TOPIC}-${index}`]
    if (leader < 0)
      throw new KafkaError(ErrorCode.LEADER_NOT_AVAILABLE, `${partition} has no leader`)
    const transport = this.brokers.transport(leader)
    const options = {
      topic: TOPIC,
      acks: acks === 'all' ? ALL : Number(acks),
      timeoutMs: TIMEOUT_MS,
    }
    const batches = [{ index, records: buildBatch({ records: [record] }) }]
    if (acks === '0') {
      await transport.sendOneWay(ProduceRequest, PRODUCE_VERSION, produceRequest(options, batches))
      return `Sent to ${partition}; acks=0 has no response`
    }
    // An error stays readable until the next result.
    if (!this.outcome.isError) this.outcome = { text: `Waiting for broker ${leader}` }
    const [response] = await sendBatches(transport, options, batches)
    requireNone(response!.errorCode, response!.errorMessage)
    return `Acknowledged: ${partition}, offset ${response!.baseOffset}`
  }
}
