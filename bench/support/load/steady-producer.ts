import { RawConnection } from './raw-connection.ts'
import { produceFrame } from './requests.ts'
import { firstPartitions, trackEndOffsets, type VerifyStored } from './verify.ts'

const PER_SECOND = 500
const RECORD_BYTES = 100

/** Sends single records with acks=-1 at a fixed rate, regardless of responses, until it is stopped. */
export class SteadyProducer {
  readonly #latencies: number[] = []
  readonly #sentMs: number[] = []
  readonly #startedMs = performance.now()
  readonly #timer: NodeJS.Timeout
  #sent = 0
  #ended: () => void = () => {}
  private readonly connection: RawConnection
  private readonly verifyStored: VerifyStored

  private constructor(connection: RawConnection, frame: Buffer, verifyStored: VerifyStored) {
    this.connection = connection
    this.verifyStored = verifyStored
    this.#timer = setInterval(() => {
      const now = performance.now()
      for (; this.#sent < ((now - this.#startedMs) * PER_SECOND) / 1000; this.#sent++) {
        this.#sentMs.push(now)
        connection.send(frame)
      }
    }, 1)
  }

  static async start(port: number, topic: string): Promise<SteadyProducer> {
    const verifyStored = await trackEndOffsets(firstPartitions(port, topic))
    const connection = await RawConnection.open(port, () => producer.#onResponse())
    const producer = new SteadyProducer(
      connection,
      produceFrame(topic, 0, 1, RECORD_BYTES),
      verifyStored,
    )
    return producer
  }

  /** Stops sending and returns the sorted request latencies in ms. */
  async stop(): Promise<readonly number[]> {
    clearInterval(this.#timer)
    if (this.#latencies.length < this.#sent) {
      await new Promise<void>((resolve) => {
        this.#ended = resolve
      })
    }
    this.connection.close()
    await this.verifyStored(this.#sent)
    return this.#latencies.sort((a, b) => a - b)
  }

  #onResponse(): void {
    this.#latencies.push(performance.now() - this.#sentMs[this.#latencies.length]!)
    if (this.#latencies.length === this.#sent) this.#ended()
  }
}
