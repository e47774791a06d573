import { setImmediate } from '../time/machine-time.ts'
import type { SocketListener } from './network.ts'

/** The maximum payload of a TLS record. */
export const RECORD_BYTES = 16 * 1024
/** The size of one plaintext TCP read. */
const MAX_GATHERED_BYTES = 4 * RECORD_BYTES

/**
 * Combines consecutive TLS records. Node emits each record separately, which would fragment most Produce requests
 * and cost about 10% more CPU time.
 */
export class RecordGatherer {
  #records: Buffer[] = []
  #bytes = 0
  #isWaiting = false
  private readonly listener: SocketListener

  constructor(listener: SocketListener) {
    this.listener = listener
  }

  add(record: Buffer): void {
    this.#records.push(record)
    this.#bytes += record.length
    // A full record is usually followed by more.
    if (record.length < RECORD_BYTES || this.#bytes >= MAX_GATHERED_BYTES) {
      this.flush()
      return
    }
    if (this.#isWaiting) return
    this.#isWaiting = true
    setImmediate(this.#flushLater)
  }

  flush(): void {
    if (this.#bytes === 0) return
    const records = this.#records
    const bytes = this.#bytes
    this.#records = []
    this.#bytes = 0
    this.listener.onData(records.length === 1 ? records[0]! : Buffer.concat(records, bytes))
  }

  readonly #flushLater = (): void => {
    this.#isWaiting = false
    this.flush()
  }
}
