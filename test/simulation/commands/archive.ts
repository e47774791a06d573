// Archives a topic with late events: each day, an export and then a trim.

import { assertInvariant } from '../../support/broken-invariant.ts'
import type { CommandCluster } from './cluster.ts'
import { samsa } from './command-process.ts'
import { EXACT } from './disturbed-run.ts'
import { idOf, ModelTopic, type Outcome, type WrittenRecord } from './model-topic.ts'
import { firstRecordsAt, OMISSION_WARNING, OPEN_END_NOTICE, olderInRange } from './selection.ts'

const ARCHIVED = 'every record is in an export, in the topic, or reported'
const DAY_MS = 86_400_000
const DAYS = 4
/** The number of days by which an event's time differs from its arrival. */
const DAY_SHIFTS = [0, 0, 0, 0, 0, 0, -1, -1, -2, 1]

export const ARCHIVE_SELECTIONS = {
  'an archive by timestamp': { hasStart: true, byPosition: false },
  'an archive by position': { hasStart: true, byPosition: true },
  "the guide's archive": { hasStart: false, byPosition: true },
}
type ArchiveSelection = (typeof ARCHIVE_SELECTIONS)[keyof typeof ARCHIVE_SELECTIONS]

class Archive {
  readonly #exported: string[] = []
  /** The records that a warning has counted. */
  readonly #counted = new Set<WrittenRecord>()
  /**
   * The records that have arrived after an export, but before their partition's first record of the next day. No log
   * shows that they are newer than that export, so a command can only report such a partition in advance.
   */
  readonly #beforeOpenEnd = new Set<WrittenRecord>()
  /** The end time of the last export, and the partitions that have no record at or after it yet. */
  #openEnds = { timeMs: 0, partitions: new Set<number>() }
  readonly #firstDayMs: number
  private readonly cluster: CommandCluster
  private readonly topic: ModelTopic
  private readonly selection: ArchiveSelection

  constructor(cluster: CommandCluster, topic: ModelTopic, selection: ArchiveSelection) {
    this.cluster = cluster
    this.topic = topic
    this.selection = selection
    this.#firstDayMs = cluster.world.clock.startMs - 30 * DAY_MS
  }

  async run(): Promise<void> {
    const { cluster } = this
    await this.#writeEvents(0, 4)
    for (let day = 0; day < DAYS; day++) {
      // The job runs shortly after midnight.
      await this.#writeEvents(day + 1, cluster.random.int(5))
      await this.#export(day)
      await this.#writeEvents(day + 1, cluster.random.int(2))
      const trim = await samsa(cluster, [
        'topics',
        'trim',
        'events',
        `--before=@${this.#at(day + 1)}`,
      ])
      assertInvariant(EXACT, trim.exitCode === 0, () => trim.stderr)
      await this.#writeEvents(day + 1, cluster.random.int(4))
    }
    await this.#verify()
  }

  #at(day: number): number {
    return this.#firstDayMs + day * DAY_MS
  }

  async #writeEvents(day: number, batches: number): Promise<void> {
    const { cluster, topic } = this
    const known = topic.written.length
    const timeOf = (): number =>
      this.#at(Math.max(0, day + cluster.pick(DAY_SHIFTS))) + cluster.pick([0, 1, DAY_MS - 1])
    for (let i = 0; i < batches; i++) {
      const outcome = cluster.pick<Outcome>(['plain', 'plain', 'committed', 'aborted'])
      await topic.append(cluster.pick(topic.indexes), 1 + cluster.random.int(3), outcome, timeOf)
    }
    const { timeMs, partitions } = this.#openEnds
    for (const record of topic.written.slice(known)) {
      if (record.timestamp >= timeMs && record.outcome !== 'aborted')
        partitions.delete(record.partition)
      if (partitions.has(record.partition)) this.#beforeOpenEnd.add(record)
    }
    await cluster.sleep(200)
  }

  async #export(day: number): Promise<void> {
    const { cluster, topic } = this
    const { hasStart, byPosition } = this.selection
    const [fromMs, untilMs] = [this.#at(day), this.#at(day + 1)]
    const args = ['export', 'events', `--until=@${untilMs}`]
    if (hasStart) args.push(`--from=@${fromMs}`)
    if (byPosition) args.push('--by-position')
    const { exitCode, lines, stderr } = await samsa(cluster, args)
    assertInvariant(EXACT, exitCode === 0, () => stderr)
    this.#exported.push(...lines.map((line) => JSON.parse(line).value))

    const older = byPosition ? [] : olderInRange(topic, fromMs, untilMs, false)
    const count = Number(OMISSION_WARNING.exec(stderr)?.[1] ?? 0)
    assertInvariant(ARCHIVED, count === older.length, () => `${older.length} records are omitted`)
    for (const record of older) this.#counted.add(record)

    const ends = firstRecordsAt(topic, untilMs, false)
    const open = topic.indexes.filter((partition) => ends[partition] === undefined)
    this.#openEnds = { timeMs: untilMs, partitions: new Set(open) }
    const named = `${OPEN_END_NOTICE.exec(stderr)?.[1]?.match(/\d+/g) ?? ''}`
    assertInvariant(ARCHIVED, named === `${byPosition ? open : ''}`, () => `open ends: ${open}`)
  }

  async #verify(): Promise<void> {
    const { topic, selection } = this
    const kept = new Set([...this.#exported, ...(await topic.log()).map(({ value }) => value)])
    for (const record of topic.written) {
      if (record.outcome === 'aborted' || kept.has(record.value)) continue
      const isReported = this.#counted.has(record) || this.#beforeOpenEnd.has(record)
      assertInvariant(ARCHIVED, isReported, () => `${idOf(record.value)} is lost`)
    }
    // Without a start, an export repeats the records that a trim has kept behind an aborted one.
    if (!selection.hasStart) return
    const isUnique = new Set(this.#exported).size === this.#exported.length
    assertInvariant(EXACT, isUnique, () => 'two exports have the same record')
  }
}

export async function simulateArchive(cluster: CommandCluster): Promise<string[]> {
  const [name, selection] = cluster.pick(Object.entries(ARCHIVE_SELECTIONS))
  const shape = { partitions: cluster.pick([1, 2, 3]), replicas: 1, valueBytes: 20, hasKeys: false }
  const topic = new ModelTopic(cluster, 'events', shape)
  await topic.create()
  await new Archive(cluster, topic, selection).run()
  return [name]
}
