import { type ControllerChannel, OWN_REQUEST } from '../../controller/channel.ts'
import type { Logger } from '../../env/logger.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { failureFields } from '../../network/failure-fields.ts'
import { ErrorCode, errorName, KafkaError } from '../../protocol/errors.ts'

/** The next block is requested when this fraction of the current one is used. */
const PREFETCH_FRACTION = 0.9
const ALLOCATE_VERSION = 0
/** Epoch of an unregistered broker. */
const NO_BROKER_EPOCH = -1

export interface ProducerIdManagerOptions {
  readonly nodeId: number
  readonly metadata: MetadataImage
  readonly controller: ControllerChannel
  readonly logger: Logger
}

interface Block {
  next: number
  readonly first: number
  /** Exclusive. */
  readonly end: number
}

/**
 * Generates producer ids that are unique in the cluster, from blocks that the controller allocates
 * (KIP-730, Kafka's `RPCProducerIdManager`).
 */
export class ProducerIdManager {
  readonly #options: ProducerIdManagerOptions
  #block: Block | undefined
  #nextBlock: Block | undefined
  #allocation: Promise<boolean> | undefined

  constructor(options: ProducerIdManagerOptions) {
    this.#options = options
  }

  /**
   * Returns a new producer id.
   *
   * @throws KafkaError COORDINATOR_LOAD_IN_PROGRESS, which clients retry, if no block could be
   * allocated
   */
  async generate(): Promise<number> {
    for (;;) {
      const id = this.#take()
      if (id !== undefined) return id
      const isAllocated = await this.#allocate()
      if (!isAllocated) throw new KafkaError(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS)
    }
  }

  get #isUsedUp(): boolean {
    return this.#block === undefined || this.#block.next >= this.#block.end
  }

  #take(): number | undefined {
    if (this.#isUsedUp && this.#nextBlock !== undefined) {
      this.#block = this.#nextBlock
      this.#nextBlock = undefined
    }
    const block = this.#block
    if (block === undefined || block.next >= block.end) return undefined
    const id = block.next++
    const used = (block.next - block.first) / (block.end - block.first)
    if (used >= PREFETCH_FRACTION && this.#nextBlock === undefined) void this.#allocate()
    return id
  }

  /**
   * Requests a block. Concurrent callers share one request. Never rejects.
   *
   * @returns whether a block was allocated
   */
  #allocate(): Promise<boolean> {
    this.#allocation ??= this.#request()
      .then(
        () => true,
        (error: unknown) => {
          this.#options.logger.warn(failureFields(error), 'Failed to allocate a producer id block')
          return false
        },
      )
      .finally(() => {
        this.#allocation = undefined
      })
    return this.#allocation
  }

  async #request(): Promise<void> {
    const { nodeId, metadata, controller } = this.#options
    const brokerEpoch = metadata.brokers.get(nodeId)?.epoch ?? NO_BROKER_EPOCH
    const request = { brokerId: nodeId, brokerEpoch }
    const response = await controller.request(
      'AllocateProducerIds',
      ALLOCATE_VERSION,
      request,
      OWN_REQUEST,
    )
    const { errorCode, producerIdStart, producerIdLen } = response
    if (errorCode !== ErrorCode.NONE) throw new Error(errorName(errorCode))
    if (producerIdLen <= 0) throw new Error('Controller returned an empty producer id block')
    const end = producerIdStart + producerIdLen
    this.#nextBlock = { next: producerIdStart, first: producerIdStart, end }
  }
}
