import { isDeepStrictEqual } from '../../../env/values.js'
import { partitionName } from '../../../protocol/topic-partition.js'
import { Admin } from '../../admin/admin.js'
import { requireResponses } from '../../admin/inspect/coordinators.js'
import { groupIds } from '../../admin/inspect/groups.js'
import { OPEN_STATES, transactionListing } from '../../admin/inspect/transactions.js'
import type { ClientHistory } from '../../diagnostics/history/client-history.js'
import type { RequestJournal } from '../../diagnostics/journal.js'
import type { LocalBrokers } from '../../diagnostics/local-broker.js'
import type { ShareHistory } from '../../diagnostics/share-history.js'
import type { DeliveryWatch } from '../../diagnostics/watch/delivery-watch.js'
import type { SchemaRegistry } from '../../schema-registry/registry.js'
import type { RequestGate } from '../faults/request-gate.js'
import type { StrictProfile } from '../faults/strict/strict-profile.js'
import type { MovableClocks } from '../nodes/broker-clock.js'
import type { RemovedMembers } from '../nodes/removed-members.js'
import type { ServerFaults } from '../nodes/server-faults.js'
import type { CleanupHold } from '../seed/cleanup-hold.js'
import type { LoadedSeed } from '../seed/loaded-seed.js'
import { SeedLoader, type SeedLoaderOptions } from '../seed/seed-loader.js'
import { trackRestoredTopics } from '../seed/seed-tracker.js'
import { type RecordRun, TransactionWriter } from '../seed/seed-transactions.js'
import { capture, MAX_COPIED_BYTES, recordBytes, resourceConfigs } from '../snapshot/capture.js'
import { SnapshotRestorer } from '../snapshot/restore.js'
import { SCHEMAS_TOPIC } from '../snapshot/shift-offsets.js'
import { BrokerSnapshot, groupIdsOf, requireSnapshot } from '../snapshot/snapshot.js'
import { TestRecords } from '../snapshot/test-records.js'
import { Undo, UndoError } from '../snapshot/undo.js'
import type { ResetOptions, TopicSchemas } from './running-broker.js'

const UNDO_DISABLED =
  'Nothing to undo: undo requires a directory or a control API. Take a snapshot() before the reset instead'

const TOO_LARGE = `Cannot reset: at the last seed, the broker had more than ${MAX_COPIED_BYTES / 2 ** 20} MiB of records, which is too much to copy. Nothing was deleted. Pass that seed at startup instead`

export interface BrokerContentOptions {
  /** Called on each use, because a restart replaces the result. */
  readonly running: () => LocalBrokers
  /** Returns the names of all non-internal topics. */
  readonly topics: () => readonly string[]
  readonly gate: RequestGate
  readonly removedMembers: RemovedMembers
  readonly shareHistory: ShareHistory
  readonly deliveryWatch: DeliveryWatch
  readonly strict: StrictProfile | undefined
  readonly serverFaults: ServerFaults
  readonly journal: RequestJournal
  readonly histories: () => readonly ClientHistory[]
  readonly clocks: MovableClocks
  readonly registry: () => Promise<SchemaRegistry>
  readonly cleanupHold: CleanupHold | undefined
  /** Whether a test uses the broker, so that resets are frequent. */
  readonly isTested: () => boolean
  /** Whether `memoryBytes` already limits the data. */
  readonly isInMemory: boolean
}

/** Returns warnings. */
type ApplySeeds = (loader: SeedLoader) => Promise<readonly string[]>

/** The content that a reset, restore or undo removed. */
export interface RestoreResult {
  /** Names of the removed topics. */
  readonly topics: readonly string[]
  readonly groups: readonly string[]
  /** `impossible` if the previous state was too large to save; `unneeded` if nothing was lost. */
  readonly undo: 'kept' | 'unneeded' | 'impossible'
}

/** The state that a reset restores: the state after the last seed. */
export interface Baseline {
  /** Undefined if the data was too large to copy. */
  readonly snapshot: BrokerSnapshot | undefined
  /** The startup seeds that the snapshot lacks. A reset applies them again. */
  readonly seeds: readonly LoadedSeed[]
  /** The logical time of the snapshot. */
  readonly timeMs: number
  /** Names of the topics that seeds have created. */
  readonly createdTopics: ReadonlySet<string>
  /** The subjects that seeds have specified, by topic. */
  readonly schemas: ReadonlyMap<string, TopicSchemas>
  /** The seeded open transactions, which a snapshot cannot contain. */
  readonly open: readonly RecordRun[]
}

/** Seeds, snapshots, resets and restores all of a broker's data. */
export class BrokerContent {
  /** Whether a reset saves the previous state, which costs time and disk space. */
  isUndoEnabled = false
  readonly records: TestRecords
  readonly #admin: Admin
  #baseline: Baseline
  #isSeeded = false
  /** Topics that were created by the seeds of a finished test, and that the next test must not see. */
  #discardedTopics: readonly string[] = []
  /** The reset that removes a finished test's data, which must not become part of a later seed. */
  #dueReset: ResetOptions | undefined

  constructor(private readonly options: BrokerContentOptions) {
    this.#admin = new Admin(options.running)
    this.records = new TestRecords(options.running, options.topics)
    // Keep the configs of a new cluster: Kafka features depend on some of them (KIP-966).
    const { metadata } = options.running().services
    const snapshot = new BrokerSnapshot([], [], resourceConfigs(metadata), [])
    this.#baseline = {
      snapshot,
      seeds: [],
      timeMs: options.clocks.clock.now(),
      createdTopics: new Set(),
      schemas: new Map(),
      open: [],
    }
  }

  get baseline(): Baseline {
    return this.#baseline
  }

  /**
   * Reverts the seeds that a finished test added. Its data remains readable until the next reset or seed.
   * @param reset the reset that tests expect between them, if any
   */
  revertTo(baseline: Baseline, reset: ResetOptions | undefined): void {
    const added = [...this.#baseline.createdTopics].filter((n) => !baseline.createdTopics.has(n))
    this.#discardedTopics = [...this.#discardedTopics, ...added]
    this.#baseline = baseline
    this.#dueReset ??= reset
  }

  /** Deletes the topics that the seeds of finished tests created. */
  async deleteDiscardedTopics(): Promise<void> {
    if (this.#discardedTopics.length === 0) return
    const discarded = new Set(this.#discardedTopics)
    // Serializers cache schema ids.
    discarded.delete(SCHEMAS_TOPIC)
    await this.#admin.deleteTopics(this.options.topics().filter((name) => discarded.has(name)))
    this.#discardedTopics = []
  }

  /** Applies the startup seeds (see {@link SeedLoader.begin}). A reset restores them, without the data of earlier runs. */
  async begin(seeds: readonly LoadedSeed[]): Promise<void> {
    const { gate, topics, isTested } = this.options
    if (seeds.length > 0) {
      const mayCopy = isTested() && topics().length === 0
      await gate.closedDuring(() => this.#applyStartupSeeds(seeds, mayCopy))
    }
    this.#noteSeeds(seeds)
  }

  /** @param mayCopy whether a snapshot may replace the seeds in the baseline, which makes later resets faster */
  async #applyStartupSeeds(seeds: readonly LoadedSeed[], mayCopy: boolean): Promise<void> {
    const { snapshot } = this.#baseline
    await this.#seed((loader) => loader.begin(seeds), mayCopy)
    if (this.#baseline.snapshot !== undefined) return
    this.#baseline = { ...this.#baseline, snapshot, seeds }
  }

  /** Applies the startup seeds to emptied topics. Their offsets do not start at 0, so the baseline stays as it is. */
  async #refill(seeds: readonly LoadedSeed[]): Promise<void> {
    const before = this.records.ends()
    const ends = new Map([...before.values()].map((end) => [partitionName(end), end.logEndOffset]))
    const firstOffset = (topic: string, partition: number): number =>
      ends.get(partitionName({ topic, partition })) ?? 0
    await this.#loader({ firstOffset }).begin(seeds)
    this.records.seeded(before)
  }

  /** Loads another broker's seeded state, and makes it the reset baseline. */
  async copySeeds(source: BrokerContent): Promise<void> {
    this.#baseline = { ...source.#baseline, timeMs: this.#baseline.timeMs }
    if (source.#isSeeded) await this.#restoreBaseline({})
  }

  #noteSeeds(seeds: readonly LoadedSeed[]): void {
    this.#isSeeded ||= seeds.length > 0
    for (const { groups, shareGroups } of seeds) {
      for (const groupId of Object.keys({ ...groups, ...shareGroups }))
        this.records.positioned(groupId)
    }
    const schemas = new Map(this.#baseline.schemas)
    for (const [name, topic] of seeds.flatMap(({ topics }) => Object.entries(topics ?? {}))) {
      const earlier = schemas.get(name)
      schemas.set(name, {
        keySchema: topic?.keySchema === undefined ? earlier?.keySchema : topic.keySchema,
        valueSchema: topic?.valueSchema === undefined ? earlier?.valueSchema : topic.valueSchema,
      })
    }
    this.#baseline = { ...this.#baseline, schemas }
  }

  /**
   * Adds a seed to the existing data and makes the result the reset baseline.
   * @returns warnings, which are also logged
   * @throws TypeError or KafkaError if the seed cannot be applied
   */
  async seed(seed: LoadedSeed): Promise<readonly string[]> {
    if (this.#dueReset !== undefined) await this.#restoreBaseline(this.#dueReset)
    await this.deleteDiscardedTopics()
    const warnings = await this.options.gate.closedAfter(
      () => this.#loader().readAhead(seed),
      (read) => this.#seed((loader) => loader.apply(seed, new Set(), read), true),
    )
    this.#noteSeeds([seed])
    return warnings
  }

  /**
   * Restores the seeded state, or an empty one without seeds. Also clears the journal, and rewinds
   * a virtual clock.
   */
  async reset(options: ResetOptions = {}): Promise<RestoreResult> {
    await this.options.clocks.rewindTo(this.#baseline.timeMs)
    const replaced = await this.#restoreBaseline(options)
    this.options.journal.clear()
    for (const history of this.options.histories()) history.clear()
    return replaced
  }

  async #restoreBaseline(options: ResetOptions): Promise<RestoreResult> {
    const { snapshot, seeds, open } = this.#baseline
    if (snapshot === undefined) throw new UndoError('TOO_MUCH_TO_KEEP', TOO_LARGE)
    const { keepTopics } = options
    if (keepTopics) await this.deleteDiscardedTopics()
    const replaced = await this.#replace(snapshot, { seeds, open, keepTopics })
    this.#discardedTopics = []
    this.#dueReset = undefined
    return replaced
  }

  /**
   * Restores the state before the last reset or restore. Saves the current state in its place, so that the
   * undo can be undone.
   * @throws UndoError
   */
  undo(): Promise<RestoreResult> {
    return this.options.gate.closedDuring(async () => {
      if (!this.isUndoEnabled) throw new UndoError('NOTHING_TO_UNDO', UNDO_DISABLED)
      const undo = new Undo(this.options.running(), this.options.topics())
      const before = undo.read()
      const isKept = await this.#prepare(undo)
      const replaced = await this.#restoreTo(before)
      if (isKept) undo.settle()
      else undo.forget()
      return { ...replaced, undo: isKept ? 'kept' : 'unneeded' }
    })
  }

  snapshot(): Promise<BrokerSnapshot> {
    return this.options.gate.closedDuring(() => this.#capture())
  }

  async restore(snapshot: BrokerSnapshot): Promise<RestoreResult> {
    return this.#replace(requireSnapshot(snapshot), { seeds: [], open: [] })
  }

  #replace(
    snapshot: BrokerSnapshot,
    { seeds, open, ...options }: Pick<Baseline, 'seeds' | 'open'> & ResetOptions,
  ): Promise<RestoreResult> {
    return this.options.gate.closedDuring(async () => {
      const undo = this.isUndoEnabled ? await this.#keep() : 'unneeded'
      const replaced = await this.#restoreTo(snapshot, options)
      if (seeds.length === 0) {
        for (const run of open) await this.#transactions().write(run)
        if (open.length > 0) this.records.restored(groupIdsOf(snapshot))
        return { ...replaced, undo }
      }
      await (options.keepTopics ? this.#refill(seeds) : this.#applyStartupSeeds(seeds, true))
      this.#noteSeeds(seeds)
      const topics = new Set(this.options.topics())
      const groups = new Set(await groupIds(this.options.running()))
      return {
        topics: replaced.topics.filter((name) => !topics.has(name)),
        groups: replaced.groups.filter((groupId) => !groups.has(groupId)),
        undo,
      }
    })
  }

  /** Saves the current state for {@link undo}. */
  async #keep(): Promise<RestoreResult['undo']> {
    const undo = new Undo(this.options.running(), this.options.topics())
    try {
      if (!(await this.#prepare(undo))) return 'unneeded'
      undo.settle()
      return 'kept'
    } catch (error) {
      if (!(error instanceof UndoError)) throw error
      // Reset anyway: a full disk is a reason to reset. Delete the older undo file, so that it is not
      // mistaken for this state.
      undo.forget()
      return 'impossible'
    }
  }

  /**
   * @returns false if the current state equals the baseline
   * @throws UndoError
   */
  async #prepare(undo: Undo): Promise<boolean> {
    undo.requireCapacity()
    const now = await this.#capture()
    if (isDeepStrictEqual(now, this.#baseline.snapshot)) return false
    await undo.prepare(now)
    return true
  }

  async #restoreTo(
    snapshot: BrokerSnapshot,
    { keepTopics }: ResetOptions = {},
  ): Promise<Omit<RestoreResult, 'undo'>> {
    const { running, serverFaults, topics, removedMembers, shareHistory } = this.options
    const groups = () => groupIds(running())
    const [topicsBefore, groupsBefore] = [topics(), await groups()]
    const restorer = new SnapshotRestorer(running(), this.#admin, serverFaults, {
      topics,
      groups,
      openTransactions: async () =>
        requireResponses(await transactionListing(running()))
          .filter(({ state }) => OPEN_STATES.has(state))
          .map(({ transactionalId }) => transactionalId),
      removed: (group) => removedMembers.add(group),
      created: (copies) => this.options.cleanupHold?.adopt(running(), copies),
    })
    // A waiting fetch receives the restored records immediately.
    this.options.deliveryWatch.evidence.clear(keepTopics ? [] : topics())
    await (keepTopics ? restorer.restoreRecords(snapshot) : restorer.restore(snapshot))
    trackRestoredTopics(running())
    shareHistory.clear()
    this.records.restored(groupIdsOf(snapshot))
    this.options.strict?.reset()
    const topicsNow = new Set(topics())
    const groupsNow = new Set(await groups())
    return {
      topics: topicsBefore.filter((name) => !topicsNow.has(name)),
      groups: groupsBefore.filter((groupId) => !groupsNow.has(groupId)),
    }
  }

  #loader(options?: Pick<SeedLoaderOptions, 'deferOpen' | 'firstOffset'>): SeedLoader {
    const { running, clocks, registry } = this.options
    const nowMs = clocks.clock.now
    return new SeedLoader({ running: running(), admin: this.#admin, nowMs, registry, ...options })
  }

  /** @param mayCopy whether to take a snapshot, unless the data is too large */
  async #seed(seed: ApplySeeds, mayCopy: boolean): Promise<readonly string[]> {
    const { running, clocks, topics, isInMemory } = this.options
    const nowMs = clocks.clock.now
    const existing = new Set(topics())
    const ends = this.records.ends()
    const earlier = this.#baseline.open.filter(({ topic }) => existing.has(topic.name))
    const open = new Map(earlier.map((run) => [run.topic.name, run]))
    const deferOpen = (run: RecordRun): void => {
      const records = [...(open.get(run.topic.name)?.records ?? []), ...run.records]
      open.set(run.topic.name, { ...run, records })
    }
    const warnings = await seed(this.#loader({ deferOpen }))
    // Their records are written again after the snapshot, which cannot contain an open transaction.
    for (const run of earlier) await this.#transactions().abort(run)
    for (const warning of warnings) running().services.logger.warn({ seed: true }, warning)
    const created = topics().filter((name) => !existing.has(name))
    const createdTopics = new Set([...this.#baseline.createdTopics, ...created])
    const fits = isInMemory || recordBytes(running(), topics()) <= MAX_COPIED_BYTES
    const snapshot = mayCopy && fits ? await this.#capture() : undefined
    this.#baseline = {
      ...this.#baseline,
      snapshot,
      seeds: [],
      timeMs: nowMs(),
      createdTopics,
      open: [...open.values()],
    }
    for (const run of open.values()) await this.#transactions().write(run)
    this.records.seeded(ends)
    return warnings
  }

  #transactions(): TransactionWriter {
    return new TransactionWriter(this.options.running(), this.options.clocks.clock.now)
  }

  async #capture(): Promise<BrokerSnapshot> {
    const { running, topics, cleanupHold } = this.options
    return capture(running(), topics(), await groupIds(running()), cleanupHold)
  }
}
