import type { Logger } from '../../../env/logger.ts'
import type { LocalBrokers } from '../../diagnostics/local-broker.ts'
import { CleanupHold } from '../../embedded/seed/cleanup-hold.ts'
import type { LoadedSeed } from '../../embedded/seed/loaded-seed.ts'
import { SeedComparison } from '../../embedded/seed/seed-comparison.ts'
import { loadTrackedSeed } from '../../embedded/seed/seed-file.ts'
import { liftSeededLimits } from '../../embedded/seed/seeded-limits.ts'
import { readMarker } from '../discovery/data-directory.ts'
import type { StartArguments } from './options/arguments.ts'
import type { DataState, OwnRecord } from './own-record.ts'
import { dataDirectoryOf, hasProjectData } from './project-data.ts'

/** The comparison of one start's seeds and settings with its data. */
export class Reconciliation {
  /** Undefined if the data cannot have records of an earlier start, or if other processes own it. */
  readonly #hold: CleanupHold | undefined
  #comparison: SeedComparison | undefined
  private readonly args: StartArguments
  private readonly tracked: readonly LoadedSeed[] | undefined

  /** @param tracked the loaded seeds, if the data directory records them */
  private constructor(args: StartArguments, tracked: readonly LoadedSeed[] | undefined) {
    this.args = args
    this.tracked = tracked
    if (args.memory || args.separateProcesses) return
    const marker = readMarker(dataDirectoryOf(args))
    this.#hold = new CleanupHold({
      isManaged: args.isLocal || isTracked(args),
      isConfirmed: args.acceptsDataLoss,
      mayBeUnrecorded: hasProjectData(args) && this.#hasFile && marker === undefined,
      unconfirmed: marker?.unconfirmed,
    })
  }

  /** Call this before the start. @throws TypeError for an invalid seed */
  static async prepare(args: StartArguments): Promise<Reconciliation> {
    // A restored broker has no seeds, which is no difference.
    if (args.project?.isRestored || (args.isForTests && !isTracked(args)))
      return new Reconciliation(args, undefined)
    const seeds = await Promise.all(args.seeds.map(loadTrackedSeed))
    if (isTracked(args)) return new Reconciliation(args, seeds)
    // Nothing is compared, but a reset must recognize the seeded records.
    return new Reconciliation({ ...args, seeds }, undefined)
  }

  /** The arguments with which the nodes start. */
  get startArguments(): StartArguments {
    return { ...this.args, seeds: this.tracked ?? this.args.seeds, cleanupHold: this.#hold }
  }

  /** Removes leftover limits, starts the clean-up, and compares the data with the seeds. */
  async apply(running: () => LocalBrokers, logger: Logger): Promise<DataState> {
    const { args, tracked } = this
    if (this.#hasFile && tracked !== undefined) {
      // The seeds of the command line are paths.
      const own = tracked.filter((_, index) => typeof args.seeds[index] !== 'string')
      for (const change of await liftSeededLimits(running(), own, tracked.slice(own.length)))
        logger.warn({ seed: true }, change)
    }
    this.#hold?.open(running)
    this.#comparison = tracked && (await SeedComparison.open(running, tracked))
    return this.#inspect()
  }

  /** Keeps a published record current, because clients change the data. */
  follow(record: OwnRecord, logger: Logger): void {
    if (this.#comparison !== undefined) void record.keepRefreshing(() => this.#inspect(), logger)
    if (this.#hold === undefined) return
    // A reset is a series of such changes, so a comparison now could find differences that do not last.
    const inspectChange = async (names: readonly string[]): Promise<DataState> => {
      const isSeeded = names.some((name) => this.#comparison?.declaresTopic(name))
      return { heldTopics: this.#hold!.stricter, ...(isSeeded && { isStale: true }) }
    }
    this.#hold.onChange = (names) => void record.refresh(() => inspectChange(names), logger)
  }

  get #hasFile(): boolean {
    return this.args.project?.file !== undefined
  }

  async #inspect(): Promise<DataState> {
    const all = (await this.#comparison?.differences()) ?? []
    // Unlike a project file, the seeds on a command line need not describe all data.
    const differences = all.filter(({ kind }) => this.#hasFile || kind !== 'leftover')
    return { heldTopics: this.#hold?.stricter ?? [], differences, isStale: false }
  }
}

const isTracked = ({ project, seeds, memory }: StartArguments): boolean =>
  project?.file !== undefined || (seeds.length > 0 && !memory)
