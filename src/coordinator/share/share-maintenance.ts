import type { Logger } from '../../env/logger.ts'
import type { Clock } from '../../env/time/clock.ts'
import { failureFields } from '../../network/failure-fields.ts'
import { isLeadershipLoss } from '../response-error.ts'
import type { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts'
import { PeriodicTasks } from '../runtime/periodic-tasks.ts'
import type { Outcome } from '../runtime/state-machine.ts'
import type { ShareCoordinatorConfig } from './share-coordinator-config.ts'
import type { SharePartitionKey } from './share-partition-key.ts'
import type { ShareStateMachine } from './share-state-machine.ts'

/** Maximum number of share partitions written concurrently. */
const MAX_CONCURRENT = 1000

export interface ShareMaintenanceOptions {
  /** The logical clock. */
  readonly clock: Clock
  readonly logger: Logger
  readonly config: ShareCoordinatorConfig
  readonly runtime: CoordinatorRuntime<ShareStateMachine>
  /** Checks whether share groups are enabled. */
  readonly isEnabled: () => boolean
}

/** Prunes the share coordinator's logs and removes the state of deleted topics. */
export class ShareMaintenance {
  readonly #tasks: PeriodicTasks
  /** By partition, the offset before which the last run has deleted records. */
  readonly #prunedTo = new Map<number, number>()
  private readonly options: ShareMaintenanceOptions

  constructor(options: ShareMaintenanceOptions) {
    this.options = options
    const { stateTopicPruneIntervalMs, coldPartitionSnapshotIntervalMs } = options.config
    const active = () => (options.isEnabled() ? [...options.runtime.active()] : [])
    this.#tasks = new PeriodicTasks(options.clock)
    this.#tasks.every(
      stateTopicPruneIntervalMs,
      () => this.#prune(),
      () =>
        active().every(
          ({ partition, machine }) =>
            machine.store.firstNeededOffset <= (this.#prunedTo.get(partition) ?? 0),
        ),
    )
    this.#tasks.every(
      coldPartitionSnapshotIntervalMs,
      () => this.#snapshotCold(),
      () => active().every(({ machine }) => machine.coldPartitions().length === 0),
    )
  }

  close(): void {
    this.#tasks.close()
  }

  /** Deletes the topics' state. Resolves when every deletion has been attempted. */
  async removeTopics(topicIds: ReadonlySet<string>): Promise<void> {
    await this.#each(
      ({ store }) =>
        [...store.all()].flatMap(({ key }) => (topicIds.has(key.topicId) ? [key] : [])),
      (machine, key) => machine.remove(key),
    )
  }

  /** Deletes the records before the oldest snapshot that is still needed. */
  async #prune(): Promise<void> {
    const { runtime, isEnabled } = this.options
    if (!isEnabled()) return
    for (const { partition } of [...runtime.active()]) {
      try {
        const offset = await runtime.run(partition, ({ store }) => ({
          records: [],
          response: store.firstNeededOffset,
        }))
        if (offset > 0) runtime.deleteBefore(partition, offset)
        this.#prunedTo.set(partition, offset)
      } catch (error) {
        this.#logFailure({ partition }, error)
      }
    }
  }

  async #snapshotCold(): Promise<void> {
    if (!this.options.isEnabled()) return
    await this.#each(
      (machine) => machine.coldPartitions(),
      (machine, key) => machine.snapshotIfCold(key),
    )
  }

  async #each(
    keysOf: (machine: ShareStateMachine) => readonly SharePartitionKey[],
    operation: (machine: ShareStateMachine, key: SharePartitionKey) => Outcome<void>,
  ): Promise<void> {
    const { runtime } = this.options
    const found = [...runtime.active()].flatMap(({ partition, machine }) =>
      keysOf(machine).map((key) => ({ partition, key })),
    )
    for (let from = 0; from < found.length; from += MAX_CONCURRENT) {
      const chunk = found.slice(from, from + MAX_CONCURRENT)
      await Promise.all(
        chunk.map(async ({ partition, key }) => {
          try {
            await runtime.run(partition, (machine) => operation(machine, key))
          } catch (error) {
            this.#logFailure(key, error)
          }
        }),
      )
    }
  }

  /** Logs the failure. The next run retries. */
  #logFailure(details: object, error: unknown): void {
    if (isLeadershipLoss(error)) return
    this.options.logger.warn(
      { ...details, ...failureFields(error) },
      'share state maintenance failed',
    )
  }
}
