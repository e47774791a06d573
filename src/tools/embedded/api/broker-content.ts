import { ConfigResourceType } from '../../../metadata/config/resource.ts'
import { Admin } from '../../admin/admin.ts'
import { groupIds } from '../../admin/inspect/groups.ts'
import type { ClientHistory } from '../../diagnostics/history/client-history.ts'
import type { RequestJournal } from '../../diagnostics/journal.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import type { ShareHistory } from '../../diagnostics/share-history.ts'
import type { DeliveryWatch } from '../../diagnostics/watch/delivery-watch.ts'
import { SCHEMAS_TOPIC } from '../../schema-registry/model.ts'
import type { SchemaRegistry } from '../../schema-registry/registry.ts'
import {
  type Baseline,
  imageOfSeeds,
  MAX_BASELINE_BYTES,
  namesOf,
  offlineAtSeed,
  type ScratchLoader,
  type SeededImage,
  tooLarge,
} from '../contents/baseline.ts'
import { capture, recordBytes, resourceConfigs, unlessOffline } from '../contents/capture.ts'
import {
  fingerprintOf,
  readResetFingerprint,
  resetFingerprint,
  writeResetFingerprint,
} from '../contents/fingerprint.ts'
import { type InstallMode, install } from '../contents/install.ts'
import type { CloneTarget } from '../contents/load-clone.ts'
import { withoutCopies } from '../contents/own-records.ts'
import {
  planRemoval,
  type Removal,
  type Replacement,
  replace,
  rollBackInterrupted,
  unchangedError,
} from '../contents/replace.ts'
import { RestoreError } from '../contents/restore-error.ts'
import { FileUndo, MemoryUndo, type UndoStore } from '../contents/undo.ts'
import {
  appendWhole,
  hasAllBrokers,
  loadWhole,
  removeUnfinishedLoad,
} from '../contents/unfinished-load.ts'
import type { RequestGate } from '../faults/request-gate.ts'
import type { StrictProfile } from '../faults/strict/strict-profile.ts'
import { EMPTY_IMAGE, groupIdsOf, type Image } from '../image/image.ts'
import { type BrokerSnapshot, requireSnapshot, toSnapshot } from '../image/snapshot.ts'
import type { MovableClocks } from '../nodes/broker-clock.ts'
import { cancelRollback, contentDirectories } from '../nodes/content-files.ts'
import type { RemovedMembers } from '../nodes/removed-members.ts'
import type { ServerFaults } from '../nodes/server-faults.ts'
import type { CleanupHold } from '../seed/cleanup-hold.ts'
import { withClonesFirst, withoutClonedSettings } from '../seed/clone-precedence.ts'
import { type ClonedSeed, isClone, type LoadedSeed } from '../seed/loaded-seed.ts'
import { bindingsOf } from '../seed/seed-bindings.ts'
import { SeedLoader, type SeedLoaderOptions } from '../seed/seed-loader.ts'
import { type RecordRun, TransactionWriter } from '../seed/seed-transactions.ts'
import type { ResetOptions } from './running-broker.ts'
import { TestRecords } from './test-records.ts'

const UNDO_DISABLED =
  'Nothing to undo: undo requires a directory or a control API. Take a snapshot() before the reset instead'
const NO_UNDO = 'Nothing to undo: no reset has removed data, or it was already restored'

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
  /** Starts temporary in-memory brokers with the settings of these, and with further ones. */
  readonly startScratch: (settings: readonly [string, string][]) => Promise<Scratch>
  /** Whether the brokers run, and have not failed. */
  readonly isUsable: () => boolean
  /** Whether a test uses the broker, so that resets are frequent. */
  readonly isTested: () => boolean
  /** False for a developer's broker. */
  readonly isForTests: () => boolean
  /** Whether `memoryBytes` already limits the data. */
  readonly isInMemory: boolean
}

interface Scratch {
  readonly content: BrokerContent
  close(): Promise<void>
}

/** Returns warnings. */
type ApplySeeds = (loader: SeedLoader) => Promise<readonly string[]>

interface SeedResult {
  readonly warnings: readonly string[]
  /** The contents after the seed, if they were copied. */
  readonly copy: BrokerSnapshot | undefined
}

/** The content that a reset, restore or undo removed. */
export interface RestoreResult extends Removal {
  /** Names of the removed topics. */
  readonly topics: readonly string[]
  readonly groups: readonly string[]
}

export interface DataLossOptions {
  /** Whether to remove own records that cannot be saved for an undo. */
  readonly acceptDataLoss?: boolean
}

export interface ContentNames {
  readonly topics: readonly string[]
  readonly groups: readonly string[]
}

/** Seeds, snapshots, resets and restores all of a broker's data. */
export class BrokerContent {
  /** Whether a reset saves the previous state, which costs time and disk space. */
  isUndoEnabled = false
  /** Called when the baseline's bindings may have changed. */
  onBindings: (() => void) | undefined
  readonly records: TestRecords
  readonly #admin: Admin
  readonly #undo: UndoStore
  #baseline: Baseline
  /** The result of {@link fingerprintOf} when the contents last were exactly those of the baseline. */
  #fingerprint: string | undefined
  /** The result of {@link resetFingerprint} after the last reset. Another reset then removes nothing, and keeps the undo. */
  #afterReset: string | undefined
  #startupSeeds: readonly LoadedSeed[] = []
  #hasBegun = false
  #isSeeded = false
  /** Topics that were created by the seeds of a finished test, and that the next test must not see. */
  #discardedTopics: readonly string[] = []
  /** The reset that removes a finished test's data, which must not become part of a later seed. */
  #dueReset: ResetOptions | undefined
  private readonly options: BrokerContentOptions

  constructor(options: BrokerContentOptions) {
    this.options = options
    this.#admin = new Admin(options.running)
    this.records = new TestRecords(options.running, options.topics)
    this.#undo = options.isInMemory ? new MemoryUndo() : new FileUndo(options.running)
    this.#baseline = {
      contents: async () => ({ image: EMPTY_IMAGE, open: [] }),
      seeds: [],
      timeMs: options.clocks.clock.now(),
      topics: new Set(),
      groups: new Set(),
      clonedTopics: new Set(),
      createdTopics: new Set(),
      bindings: new Map(),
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
    const added = [...this.#baseline.createdTopics.difference(baseline.createdTopics)]
    this.#discardedTopics = [...this.#discardedTopics, ...added]
    if (baseline.contents !== this.#baseline.contents) {
      this.#fingerprint = undefined
      this.#afterReset = undefined
    }
    this.#baseline = baseline
    this.onBindings?.()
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
    const { running, gate, topics, isTested } = this.options
    await this.#removeUnfinishedChanges()
    // Keep the configs of a new cluster: Kafka features depend on some of them (KIP-966).
    const image = { ...EMPTY_IMAGE, configs: resourceConfigs(running().services.metadata) }
    this.#baseline = { ...this.#baseline, contents: async () => ({ image, open: [] }) }
    this.#fingerprint = fingerprintOf(running(), image)
    if (seeds.length > 0) {
      // A copy of the new contents makes the first reset faster.
      const mayCopy = isTested() && topics().length === 0
      const { copy } = await gate.closedDuring(() => this.#seedAtStartup(seeds, mayCopy))
      const contents = copy
        ? this.#baseline.contents
        : imageOfSeeds(running, seeds, this.#loadInScratch)
      this.#baseline = { ...this.#baseline, contents, seeds }
    }
    this.#startupSeeds = seeds
    this.#afterReset = readResetFingerprint(running())
    this.#hasBegun = true
  }

  async #removeUnfinishedChanges(): Promise<void> {
    const target = this.#target()
    if (hasAllBrokers(target.running)) {
      await rollBackInterrupted(target, this.#undo)
      await removeUnfinishedLoad(target, this.#undo)
      return
    }
    for (const { disk, path } of contentDirectories(target.running))
      cancelRollback(disk, path, target.running.services.logger)
  }

  async #seedAtStartup(given: readonly LoadedSeed[], mayCopy: boolean): Promise<SeedResult> {
    const target = this.#target()
    const { seeds, warnings } = withClonesFirst(given)
    const apply: ApplySeeds = async (loader) => {
      for (const clone of seeds.filter(isClone)) {
        await (await import('../contents/load-clone.ts')).loadStartupClone(target, clone)
      }
      return [...warnings, ...(await loader.begin(seeds))]
    }
    const result = await loadWhole(target, seeds, () => this.#seed(apply, mayCopy))
    this.#noteSeeds(seeds)
    return result
  }

  readonly #loadInScratch: ScratchLoader = async (seeds, initial) => {
    const { metadata, config } = this.options.running().services
    const scratch = await this.options.startScratch([
      ...metadata.configs(ConfigResourceType.BROKER, ''),
      // The start has checked the seeds, and the file of the rules can be gone.
      ['samsa.topic.rules', ''],
      ['log.retention.ms', config.topicConfig(new Map()).text('retention.ms')!],
    ])
    try {
      await install(scratch.content.#target(), initial, 'add')
      const { copy } = await scratch.content.#seedAtStartup(seeds, true)
      return { image: copy!, open: scratch.content.#baseline.open }
    } finally {
      await scratch.close()
    }
  }

  /** Loads another broker's seeded state, and makes it the reset baseline. */
  async copySeeds(source: BrokerContent): Promise<void> {
    const { timeMs, contents: own } = this.#baseline
    const seeded = source.#isSeeded ? await source.#baseline.contents(false) : await own(false)
    this.#baseline = { ...source.#baseline, contents: async () => seeded, timeMs }
    if (source.#isSeeded) await this.#restoreBaseline({})
  }

  #noteSeeds(seeds: readonly LoadedSeed[]): void {
    this.#isSeeded ||= seeds.length > 0
    for (const { groups, shareGroups } of seeds) {
      for (const groupId of Object.keys({ ...groups, ...shareGroups }))
        this.records.positioned(groupId)
    }
    const bindings = bindingsOf(seeds, this.#baseline.bindings)
    const cloned = seeds.filter(isClone).flatMap(({ topics = {} }) => Object.keys(topics))
    const clonedTopics = new Set([...this.#baseline.clonedTopics, ...cloned])
    this.#baseline = { ...this.#baseline, bindings, clonedTopics }
    this.onBindings?.()
  }

  /**
   * Adds a seed to the existing data and makes the result the reset baseline.
   * @returns warnings, which are also logged
   * @throws TypeError or KafkaError if the seed cannot be applied
   */
  async seed(seed: LoadedSeed): Promise<readonly string[]> {
    if (this.#dueReset !== undefined) await this.#restoreBaseline(this.#dueReset)
    await this.deleteDiscardedTopics()
    const warnings = isClone(seed)
      ? await this.options.gate.closedDuring(() => this.#addClone(seed))
      : await this.#addSeed(seed)
    this.#noteSeeds([seed])
    return warnings
  }

  #addSeed(given: LoadedSeed): Promise<readonly string[]> {
    const cloned = this.options.topics().filter((name) => this.#baseline.clonedTopics.has(name))
    const { seed, warnings } = withoutClonedSettings(given, new Set(cloned))
    return this.options.gate.closedAfter(
      () => this.#loader().readAhead(seed),
      (read) =>
        this.#add(seed, async (loader) => [
          ...warnings,
          ...(await appendWhole(this.#target(), seed, () => loader.apply(seed, new Set(), read))),
        ]),
    )
  }

  async #add(seed: LoadedSeed, apply: ApplySeeds): Promise<readonly string[]> {
    const earlier = await this.#onlySeeds()
    const { warnings, copy } = await this.#seed(apply, true)
    this.#baseline = { ...this.#baseline, seeds: earlier && copy && [...earlier, seed] }
    return warnings
  }

  /** A clone is the initial state, so the earlier seeds are loaded again after it if they are in its way. */
  async #addClone(seed: ClonedSeed): Promise<readonly string[]> {
    const { addClone, findConflict, hasClientTransaction } = await import(
      '../contents/load-clone.ts'
    )
    const { running, topics } = this.options
    const target = this.#target()
    const earlier = await this.#onlySeeds()
    const mayReplace =
      earlier !== undefined &&
      !Object.keys(seed.topics ?? {}).some((name) => this.#baseline.clonedTopics.has(name))
    const replaces =
      mayReplace &&
      (await findConflict(target, seed)) !== undefined &&
      !(await hasClientTransaction(target.running))
    if (!replaces) {
      return this.#add(seed, async () => {
        await loadWhole(target, [seed], () => addClone(target, seed))
        return []
      })
    }
    const seeds = [...earlier, seed]
    const contents = imageOfSeeds(running, seeds, this.#loadInScratch)
    const seeded = await contents(false)
    await this.#installSeeded('seed', seeded, 'replace')
    const createdTopics = new Set([...this.#baseline.createdTopics, ...topics()])
    this.#baseline = { ...this.#baseline, ...namesOf(seeded.image), contents, seeds, createdTopics }
    return []
  }

  /** Returns the seeds of the current contents, or undefined if these have anything else. */
  async #onlySeeds(): Promise<readonly LoadedSeed[] | undefined> {
    const { seeds } = this.#baseline
    if (seeds === undefined || this.#fingerprint === undefined) return undefined
    const current = await this.#capture().catch(unlessOffline)
    const isUnchanged =
      current && fingerprintOf(this.options.running(), current) === this.#fingerprint
    return isUnchanged ? seeds : undefined
  }

  /**
   * Restores the seeded state, or an empty one without seeds. Also clears the journal, and rewinds
   * a virtual clock.
   */
  async reset(options: ResetOptions & DataLossOptions = {}): Promise<RestoreResult> {
    await this.options.clocks.rewindTo(this.#baseline.timeMs)
    const replaced = await this.#restoreBaseline(options)
    this.options.journal.clear()
    for (const history of this.options.histories()) history.clear()
    return replaced
  }

  /** Lists the topics and groups that exist after a reset. @throws RestoreError */
  async baselineNames(): Promise<ContentNames> {
    const { image } = await this.#baseline.contents(false).catch((error: unknown) => {
      throw unchangedError('reset', error)
    })
    const { topics, groups } = namesOf(image)
    return { topics: [...topics], groups: [...groups] }
  }

  /** Predicts the result of a reset, or of the restore of a snapshot. @throws RestoreError */
  async preview(snapshot?: BrokerSnapshot): Promise<Removal> {
    const operation = snapshot === undefined ? 'reset' : 'restore'
    try {
      const image = snapshot ?? (await this.#baseline.contents(false)).image
      const replacement = this.#replacement(operation, image, 'replace', {})
      return (await planRemoval(this.#target(), replacement)).removal
    } catch (error) {
      throw unchangedError(operation, error)
    }
  }

  #isReproducible(operation: Replacement['operation'], current: Image, image: Image): boolean {
    const fingerprint = fingerprintOf(this.options.running(), current)
    const isBaseline = fingerprint === this.#fingerprint
    // A baseline with the records of clients is gone after a restart.
    if (operation !== 'reset') return isBaseline && this.#baseline.seeds !== undefined
    return isBaseline || resetFingerprint(fingerprint, image) === this.#afterReset
  }

  async #findOwnRecords(
    operation: Replacement['operation'],
    contents: Image,
    image: Image,
  ): Promise<readonly string[]> {
    // Running serializers register their schemas again.
    const topics = contents.topics.filter(({ name }) => name !== SCHEMAS_TOPIC)
    const running = this.options.running()
    let own = await withoutCopies(running, { ...contents, topics }, image)
    if (own.topics.length > 0 && operation !== 'reset' && this.#baseline.seeds !== undefined) {
      // A restore also works if the seeds can no longer be loaded.
      const seeded = await this.#baseline.contents(false).catch(() => undefined)
      if (seeded !== undefined) own = await withoutCopies(running, own, seeded.image)
    }
    return own.topics.map(({ name }) => name)
  }

  async #restoreBaseline(options: ResetOptions & DataLossOptions): Promise<RestoreResult> {
    const { keepTopics = false } = options
    const replaced = await this.options.gate.closedDuring(async () => {
      const contents = await this.#baseline.contents(keepTopics).catch((error: unknown) => {
        throw unchangedError('reset', error)
      })
      if (keepTopics) await this.deleteDiscardedTopics()
      return this.#installSeeded('reset', contents, keepTopics ? 'keep-topics' : 'replace', options)
    })
    this.#discardedTopics = []
    this.#dueReset = undefined
    return replaced
  }

  async #installSeeded(
    operation: Replacement['operation'],
    { image, open }: SeededImage,
    mode: InstallMode,
    options: DataLossOptions = {},
  ): Promise<RestoreResult> {
    const replaced = await this.#replace(operation, image, mode, options)
    this.#fingerprint =
      mode === 'replace' ? fingerprintOf(this.options.running(), image) : undefined
    this.#baseline = { ...this.#baseline, open }
    for (const run of open) await this.#transactions().write(run)
    if (open.length > 0) this.records.restored(groupIdsOf(image))
    if (this.isUndoEnabled) await this.#noteReset(image)
    return replaced
  }

  async #noteReset(image: Image): Promise<void> {
    const running = this.options.running()
    const fingerprint = this.#fingerprint ?? fingerprintOf(running, await this.#capture())
    this.#afterReset = resetFingerprint(fingerprint, image)
    // Later seeds, and the records that they have taken over, are no part of the next run's baseline.
    if (this.#baseline.seeds === this.#startupSeeds)
      writeResetFingerprint(running, this.#afterReset)
  }

  /**
   * Restores the state before the last reset or restore. Saves the current state in its place, so that the
   * undo can be undone.
   * @throws RestoreError
   */
  undo(options: DataLossOptions = {}): Promise<RestoreResult> {
    return this.options.gate.closedDuring(async () => {
      if (!this.isUndoEnabled) throw new RestoreError('NOTHING_TO_UNDO', UNDO_DISABLED)
      const saved = await this.#undo.saved().catch((cause: Error) => {
        throw new RestoreError('NOTHING_TO_UNDO', `Nothing to undo: ${cause.message}`, { cause })
      })
      if (saved === undefined) throw new RestoreError('NOTHING_TO_UNDO', NO_UNDO)
      return this.#replace('undo', saved, 'replace', options)
    })
  }

  snapshot(): Promise<BrokerSnapshot> {
    return this.options.gate.closedDuring(async () => toSnapshot(await this.#capture()))
  }

  async restore(snapshot: BrokerSnapshot, options: DataLossOptions = {}): Promise<RestoreResult> {
    return this.options.gate.closedDuring(async () =>
      this.#replace('restore', await requireSnapshot(snapshot), 'replace', options),
    )
  }

  #replacement(
    operation: Replacement['operation'],
    image: Image,
    mode: InstallMode,
    { acceptDataLoss = false }: DataLossOptions,
  ): Replacement {
    const { topics, deliveryWatch, isForTests } = this.options
    return {
      operation,
      image,
      mode,
      undo: this.isUndoEnabled ? this.#undo : undefined,
      acceptsDataLoss: acceptDataLoss || (isForTests() && operation !== 'undo'),
      protectsUndo: !isForTests(),
      isReproducible: (current) => this.#isReproducible(operation, current, image),
      findOwnRecords: (contents) => this.#findOwnRecords(operation, contents, image),
      // A waiting fetch receives the restored records immediately.
      beforeChange: () => deliveryWatch.evidence.clear(mode === 'replace' ? topics() : []),
    }
  }

  async #replace(
    operation: Replacement['operation'],
    image: Image,
    mode: InstallMode,
    options: DataLossOptions,
  ): Promise<RestoreResult> {
    const { running, topics, shareHistory } = this.options
    const [topicsBefore, groupsBefore] = [topics(), await groupIds(running())]
    const removal = await replace(
      this.#target(),
      this.#replacement(operation, image, mode, options),
    )
    shareHistory.clear()
    this.records.restored(groupIdsOf(image))
    this.options.strict?.reset()
    const topicsNow = new Set(topics())
    const groupsNow = new Set(await groupIds(running()))
    return {
      topics: topicsBefore.filter((name) => !topicsNow.has(name)),
      groups: groupsBefore.filter((groupId) => !groupsNow.has(groupId)),
      ...removal,
    }
  }

  #target(): CloneTarget {
    const { running, topics, registry, serverFaults, removedMembers, isUsable } = this.options
    const { cleanupHold } = this.options
    return {
      running: running(),
      hold: cleanupHold?.isManaged ? cleanupHold : undefined,
      topics,
      registry,
      fenceProducer: (transactionalId) => serverFaults.fenceProducer(transactionalId),
      onRemoved: (group) => removedMembers.add(group),
      isUsable,
      isServing: () => this.#hasBegun && isUsable(),
    }
  }

  #loader(options?: Pick<SeedLoaderOptions, 'deferOpen'>): SeedLoader {
    const { running, clocks, registry } = this.options
    const nowMs = clocks.clock.now
    const { bindings } = this.#baseline
    const admin = this.#admin
    return new SeedLoader({ running: running(), admin, nowMs, registry, bindings, ...options })
  }

  /** @param mayCopy whether to take a snapshot, unless the data is too large */
  async #seed(seed: ApplySeeds, mayCopy: boolean): Promise<SeedResult> {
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
    const fits = isInMemory || recordBytes(running(), topics()) <= MAX_BASELINE_BYTES
    const current = mayCopy && fits ? await this.#capture().catch(unlessOffline) : undefined
    const copy = current && (await toSnapshot(current))
    const unavailable = fits ? offlineAtSeed : tooLarge
    const runs = [...open.values()]
    this.#fingerprint = copy && fingerprintOf(running(), copy)
    this.#baseline = {
      ...this.#baseline,
      contents: copy ? async () => ({ image: copy, open: runs }) : unavailable,
      ...(copy && namesOf(copy)),
      timeMs: nowMs(),
      createdTopics,
      open: runs,
    }
    for (const run of runs) await this.#transactions().write(run)
    this.records.seeded(ends)
    return { warnings, copy }
  }

  #transactions(): TransactionWriter {
    return new TransactionWriter(this.options.running(), this.options.clocks.clock.now)
  }

  #capture(): Promise<Image> {
    const { running, topics, hold } = this.#target()
    return capture(running, topics(), hold)
  }
}
