import type { Disk } from '../../../env/disk/disk.js'
import { deserialize, serialize } from '../../../env/process/heap.js'
import { completed } from '../../../util/completed.js'
import type { LocalBrokers } from '../../diagnostics/local-broker.js'
import { NEXT_UNDO_FILE, TEMPORARY_UNDO_FILE, UNDO_FILE } from '../nodes/undo-files.js'
import { MAX_COPIED_BYTES, recordBytes } from './capture.js'
import { type BrokerSnapshot, requireSnapshot } from './snapshot.js'

/** A further limit on the saved records. */
const MAX_PART_OF_DISK = 1 / 8
const TOO_LARGE =
  'Cannot undo: the current data is too large to save and would be lost. Delete topics first'

/** Thrown if there is nothing to undo, or if an undo or a reset would lose data. */
export class UndoError extends Error {
  constructor(
    readonly code: 'NOTHING_TO_UNDO' | 'TOO_MUCH_TO_KEEP',
    message: string,
    options?: ErrorOptions,
  ) {
    super(message, options)
    this.name = 'UndoError'
  }
}

/** Stores the state before the last reset in the broker's data directory. */
export class Undo {
  readonly #disk: Disk
  readonly #directory: string

  constructor(
    private readonly running: LocalBrokers,
    private readonly topics: readonly string[],
  ) {
    const { disk, logs } = running.services
    this.#disk = disk
    this.#directory = logs.directories[0]!.path
  }

  /** @throws UndoError if the current state is too large to save */
  requireCapacity(): void {
    const { totalBytes } = this.#disk.space(this.#directory)
    if (
      recordBytes(this.running, this.topics) <=
      Math.min(MAX_COPIED_BYTES, totalBytes * MAX_PART_OF_DISK)
    )
      return
    throw new UndoError('TOO_MUCH_TO_KEEP', TOO_LARGE)
  }

  /** @throws UndoError */
  read(): BrokerSnapshot {
    const content = this.#disk.readFile(this.#path(UNDO_FILE))
    if (content === undefined) {
      const message = 'Nothing to undo: no reset has removed data, or it was already restored'
      throw new UndoError('NOTHING_TO_UNDO', message)
    }
    try {
      return requireSnapshot(deserialize(content) as BrokerSnapshot)
    } catch (cause) {
      const message = `Nothing to undo: ${this.#path(UNDO_FILE)} is corrupt`
      throw new UndoError('NOTHING_TO_UNDO', message, { cause })
    }
  }

  /** Writes the state to a staging file until {@link settle}. @throws UndoError if the write fails */
  async prepare(snapshot: BrokerSnapshot): Promise<void> {
    const content = serialize(snapshot)
    try {
      this.#disk.makePrivate?.(this.#path(TEMPORARY_UNDO_FILE), { create: true })
      await completed((done) => this.#disk.replaceFile(this.#path(NEXT_UNDO_FILE), content, done))
    } catch (cause) {
      throw new UndoError('TOO_MUCH_TO_KEEP', `${TOO_LARGE} (${(cause as Error).message})`, {
        cause,
      })
    }
  }

  /** Makes the staged state the one that the next undo restores. */
  settle(): void {
    this.#disk.rename(this.#path(NEXT_UNDO_FILE), this.#path(UNDO_FILE))
  }

  /** Deletes the saved state. */
  forget(): void {
    this.#disk.remove(this.#path(UNDO_FILE))
  }

  #path(file: string): string {
    return `${this.#directory}/${file}`
  }
}
