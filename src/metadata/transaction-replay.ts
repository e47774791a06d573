import { InvalidMetadataError, type MetadataState } from './metadata-state.ts'
import type { MetadataRecord } from './record.ts'

/**
 * Replays records into a state. Records in a metadata transaction (KIP-868) are buffered until it ends, and
 * discarded if it is aborted.
 */
export class TransactionReplay {
  #pending: MetadataRecord[] | undefined
  private readonly state: MetadataState

  constructor(state: MetadataState) {
    this.state = state
  }

  /** Whether a transaction is open. */
  get inTransaction(): boolean {
    return this.#pending !== undefined
  }

  /** @throws InvalidMetadataError and UnsupportedMetadataError, see {@link MetadataState.replay} */
  replay(record: MetadataRecord): void {
    switch (record.type) {
      case 'BeginTransactionRecord':
        if (this.#pending)
          throw new InvalidMetadataError('The metadata log contains a nested transaction.')
        this.#pending = []
        break
      case 'EndTransactionRecord':
        for (const pending of this.#end()) this.state.replay(pending)
        break
      case 'AbortTransactionRecord':
        this.#end()
        break
      default:
        if (this.#pending) this.#pending.push(record)
        else this.state.replay(record)
    }
  }

  #end(): readonly MetadataRecord[] {
    const pending = this.#pending
    if (!pending)
      throw new InvalidMetadataError('The metadata log ends a transaction that is not open.')
    this.#pending = undefined
    return pending
  }
}
