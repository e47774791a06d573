import { type EventLoop, WorkBudget } from '../../env/time/scheduler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import { Mutex } from '../../util/mutex.ts'
import type { CoordinatorLog } from './coordinator-log.ts'
import { REPLAY_BYTES_PER_SLICE, type ReplayLimits } from './log-replay.ts'
import { PartitionCoordinator, type PartitionCoordinatorOptions } from './partition-coordinator.ts'
import type { Operation, StateMachine } from './state-machine.ts'
import type { TransactionalWriter, TransactionEnd } from './transaction.ts'

export type CoordinatorRuntimeOptions<S extends StateMachine> = Omit<
  PartitionCoordinatorOptions<S>,
  'log' | 'replayLimits'
>

interface LedPartition<S extends StateMachine> {
  leaderEpoch: number
  readonly log: CoordinatorLog
  readonly coordinator: PartitionCoordinator<S>
}

/**
 * Manages the partitions of a coordinator's topic that this node leads, each with its own {@link
 * StateMachine} (Kafka's `CoordinatorRuntime`). The group, transaction and share coordinators all
 * use it.
 */
export class CoordinatorRuntime<S extends StateMachine> {
  readonly #led = new Map<number, LedPartition<S>>()
  readonly #replayLimits: ReplayLimits
  #closed = false
  private readonly options: CoordinatorRuntimeOptions<S>

  constructor(options: CoordinatorRuntimeOptions<S>) {
    this.options = options
    const loop: EventLoop = { atTurnEnd: (task) => options.clocks.pacing.after(0, task) }
    this.#replayLimits = { lock: new Mutex(), budget: new WorkBudget(REPLAY_BYTES_PER_SLICE, loop) }
  }

  /**
   * Loads a partition that this node now leads. Ignored if the same or a later epoch is known. A
   * later epoch without a resignation keeps a running coordinator, since no other node can have
   * written to the log. A failed coordinator is reloaded.
   */
  elect(partition: number, leaderEpoch: number, log: CoordinatorLog): void {
    const led = this.#led.get(partition)
    if (this.#closed || (led !== undefined && led.leaderEpoch >= leaderEpoch)) return
    if (led?.coordinator.isActive || led?.coordinator.isLoading) {
      led.leaderEpoch = leaderEpoch
      return
    }
    const coordinator = new PartitionCoordinator({
      ...this.options,
      log,
      replayLimits: this.#replayLimits,
    })
    this.#led.set(partition, { leaderEpoch, log, coordinator })
  }

  /** Unloads a partition that this node no longer leads. */
  resign(partition: number): void {
    const led = this.#led.get(partition)
    this.#led.delete(partition)
    led?.coordinator.close()
  }

  /**
   * Runs an operation on the partition's state.
   *
   * @returns rejects with a KafkaError: the operation's error, an append or commit error,
   *   COORDINATOR_LOAD_IN_PROGRESS or NOT_COORDINATOR
   */
  run<R>(partition: number, operation: (machine: S) => ReturnType<Operation<R>>) {
    const led = this.#led.get(partition)
    if (led === undefined) return Promise.reject<R>(new KafkaError(ErrorCode.NOT_COORDINATOR))
    const { coordinator } = led
    return coordinator.run(() => operation(coordinator.machine))
  }

  /** See {@link PartitionCoordinator.read}. */
  read<R>(partition: number, query: (machine: S) => R | Promise<R>): Promise<R> {
    const coordinator = this.#led.get(partition)?.coordinator
    if (coordinator === undefined) return Promise.reject(new KafkaError(ErrorCode.NOT_COORDINATOR))
    return coordinator.read(() => query(coordinator.machine))
  }

  /**
   * Runs an operation whose records belong to a transaction (KIP-98), after the transaction
   * coordinator has verified the partition (KIP-890).
   *
   * @returns rejects like {@link run}, or with the transaction coordinator's error
   */
  async runTransactional<R>(
    partition: number,
    writer: TransactionalWriter,
    operation: (machine: S) => ReturnType<Operation<R>>,
  ): Promise<R> {
    const { producerId, producerEpoch } = writer
    const guard = await this.#ledPartition(partition).log.verifyTransaction(writer)
    const { coordinator } = this.#ledPartition(partition)
    const producer = { producerId, producerEpoch, guard }
    return coordinator.run(() => operation(coordinator.machine), producer)
  }

  /** See {@link CoordinatorLog.deleteBefore}. Also throws NOT_COORDINATOR. */
  deleteBefore(partition: number, offset: number): void {
    this.#ledPartition(partition).log.deleteBefore(offset)
  }

  /** See {@link PartitionCoordinator.completeTransaction}. */
  async completeTransaction(partition: number, end: TransactionEnd): Promise<void> {
    await this.#ledPartition(partition).coordinator.completeTransaction(end)
  }

  /**
   * Reads the committed state of every partition, skipping those that are no longer led.
   *
   * @param inOrder sorts the partition numbers into the order of the results
   */
  async readAll<R>(
    query: (machine: S) => R,
    inOrder = (partitions: readonly number[]) => partitions,
  ): Promise<R[]> {
    const reads = inOrder([...this.#led.keys()]).map((partition) =>
      this.read(partition, query).then(
        (result) => [result],
        (error: unknown) => {
          if (error instanceof KafkaError && error.code === ErrorCode.NOT_COORDINATOR) return []
          throw error
        },
      ),
    )
    return (await Promise.all(reads)).flat(1) as R[]
  }

  /** See {@link PartitionCoordinator.pendingCommits}. */
  pendingCommits(): Promise<void>[] {
    return [...this.#led.values()].flatMap(({ coordinator }) => coordinator.pendingCommits() ?? [])
  }

  /** Yields the loaded partitions. */
  *active(): Generator<{ readonly partition: number; readonly machine: S }> {
    for (const [partition, { coordinator }] of this.#led) {
      if (coordinator.isActive) yield { partition, machine: coordinator.machine }
    }
  }

  /** Resolves when all currently led partitions have finished loading. */
  async allLoaded(): Promise<void> {
    await Promise.all([...this.#led.values()].map(({ coordinator }) => coordinator.loaded))
  }

  isLoading(partition: number): boolean {
    return this.#led.get(partition)?.coordinator.isLoading ?? false
  }

  close(): void {
    this.#closed = true
    for (const { coordinator } of this.#led.values()) coordinator.close()
    this.#led.clear()
  }

  /** @throws KafkaError NOT_COORDINATOR */
  #ledPartition(partition: number): LedPartition<S> {
    const led = this.#led.get(partition)
    if (led === undefined) throw new KafkaError(ErrorCode.NOT_COORDINATOR)
    return led
  }
}
