import type { Logger } from '../../env/logger.ts'
import type { Clock } from '../../env/time/clock.ts'
import { failureFields } from '../../network/failure-fields.ts'
import { isLeadershipLoss } from '../response-error.ts'
import type { CoordinatorRuntime } from '../runtime/coordinator-runtime.ts'
import { PeriodicTasks } from '../runtime/periodic-tasks.ts'
import type { ProducerIds } from './decisions.ts'
import { withProducerId } from './decisions.ts'
import type { TransactionCoordinatorConfig } from './transaction-config.ts'
import type { TransactionStateMachine } from './transaction-state-machine.ts'

/** Maximum number of transactional ids cleaned up concurrently. */
const MAX_CONCURRENT = 1000

export interface TransactionCleanupsOptions {
  /** The logical clock. */
  readonly clock: Clock
  readonly logger: Logger
  readonly config: TransactionCoordinatorConfig
  readonly producerIds: ProducerIds
  readonly runtime: CoordinatorRuntime<TransactionStateMachine>
}

/** Periodically aborts timed-out transactions and removes expired transactional ids. */
export class TransactionCleanups {
  readonly #tasks: PeriodicTasks
  private readonly options: TransactionCleanupsOptions

  constructor(options: TransactionCleanupsOptions) {
    this.options = options
    const { abortTimedOutIntervalMs, removeExpiredIntervalMs } = options.config
    const findsNone = (idsOf: (machine: TransactionStateMachine) => readonly string[]) => () =>
      [...options.runtime.active()].every(({ machine }) => idsOf(machine).length === 0)
    this.#tasks = new PeriodicTasks(options.clock)
    this.#tasks.every(
      abortTimedOutIntervalMs,
      () => this.#abortTimedOut(),
      // An id expires relative to the end of its transaction, so a virtual clock must not skip ahead before that.
      findsNone((machine) => [...machine.timedOut(), ...machine.prepared()]),
    )
    this.#tasks.every(
      removeExpiredIntervalMs,
      () => this.#removeExpired(),
      findsNone((machine) => machine.expired()),
    )
  }

  close(): void {
    this.#tasks.close()
  }

  #abortTimedOut(): Promise<void> {
    const { runtime, producerIds } = this.options
    return this.#each(
      (machine) => machine.timedOut(),
      (partition, transactionalId) =>
        withProducerId(producerIds, (newProducerId) =>
          runtime.run(partition, (machine) =>
            machine.abortTimedOut(transactionalId, newProducerId),
          ),
        ),
    )
  }

  #removeExpired(): Promise<void> {
    const { runtime } = this.options
    return this.#each(
      (machine) => machine.expired(),
      (partition, transactionalId) =>
        runtime.run(partition, (machine) => machine.expire(transactionalId)),
    )
  }

  async #each(
    idsOf: (machine: TransactionStateMachine) => readonly string[],
    cleanUp: (partition: number, transactionalId: string) => Promise<void>,
  ): Promise<void> {
    const found = [...this.options.runtime.active()].flatMap(({ partition, machine }) =>
      idsOf(machine).map((transactionalId) => ({ partition, transactionalId })),
    )
    for (let from = 0; from < found.length; from += MAX_CONCURRENT) {
      const chunk = found.slice(from, from + MAX_CONCURRENT)
      await Promise.all(
        chunk.map(async ({ partition, transactionalId }) => {
          try {
            await cleanUp(partition, transactionalId)
          } catch (error) {
            this.#logFailure(transactionalId, error)
          }
        }),
      )
    }
  }

  /** Logs the failure. The next run retries. */
  #logFailure(transactionalId: string, error: unknown): void {
    if (isLeadershipLoss(error)) return
    this.options.logger.warn(
      { transactionalId, ...failureFields(error) },
      'transaction cleanup failed',
    )
  }
}
