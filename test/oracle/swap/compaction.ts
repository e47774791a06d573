import { recordsOf } from '../../../src/protocol/records/index.ts'
import { readPartition } from '../../support/requests/partition-log.ts'
import type { Session } from '../../support/requests/session.ts'
import { until } from '../../support/until.ts'
import { type Ledger, textOf } from './ledger.ts'
import { COMPACTED } from './names.ts'
import type { ReportProblem } from './workload.ts'

const KEYS = 30
const BATCHES = 6
const RECORDS_PER_BATCH = 20
/** Every nth record is a tombstone. */
const TOMBSTONE_EVERY = 17

/** Writes to a compacted topic, and checks that the latest value of each key survives. */
export class Compaction {
  /** The key and value at each offset. */
  readonly #written = new Map<number, string>()
  readonly #latest = new Map<string, string | null>()
  #count = 0
  private readonly ledger: Ledger

  constructor(ledger: Ledger) {
    this.ledger = ledger
  }

  async write(session: Session): Promise<void> {
    for (let i = 0; i < BATCHES; i++) {
      const records = Array.from({ length: RECORDS_PER_BATCH }, () => this.#next())
      const base = await this.ledger.produce(session, COMPACTED, 0, this.ledger.batchOf(records))
      for (const [index, { key, value }] of records.entries()) {
        this.#written.set(base + index, `${key} ${value}`)
        this.#latest.set(`${key}`, value === null ? null : `${value}`)
      }
    }
  }

  #next(): { key: Buffer; value: Buffer | null } {
    const count = this.#count++
    const key = Buffer.from(`key ${(count * 7) % KEYS}`)
    return { key, value: count % TOMBSTONE_EVERY ? textOf(`${count}`, 100) : null }
  }

  /** Waits until each key occurs only once outside the active segment. */
  async waitUntilCompacted(session: Session): Promise<void> {
    await until(
      async () => (await this.#recordsIn(session)).length <= KEYS + RECORDS_PER_BATCH,
      'the log to be compacted',
    )
  }

  async check(session: Session, reportProblem: ReportProblem): Promise<void> {
    const remaining = new Map<string, string | null>()
    for (const { offset, key, value } of await this.#recordsIn(session)) {
      if (this.#written.get(offset) !== `${key} ${value}`) {
        reportProblem(`the record at offset ${offset} was never produced: ${key} ${value}`)
      }
      remaining.set(`${key}`, value === null ? null : `${value}`)
    }
    for (const [key, value] of this.#latest) {
      if ((remaining.get(key) ?? null) !== value)
        reportProblem(`${key} is ${remaining.get(key)}, not ${value}`)
    }
  }

  async #recordsIn(session: Session) {
    const { batches } = await readPartition(session, COMPACTED, 0)
    return batches.flatMap((batch) => [...recordsOf(batch, 0)])
  }
}
