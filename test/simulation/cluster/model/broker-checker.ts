import type { LogManager } from '../../../../src/storage/directories/log-manager.ts'
import type { Log } from '../../../../src/storage/log/log.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import type { Machine, NodeProcess } from '../machine.ts'
import { UNCLEAN_TOPIC } from '../topics.ts'
import type { Histories } from './histories.ts'
import type { PartitionHistory } from './partition-history.ts'
import { ReplicaChecker, type ReplicaContext } from './replica-checker.ts'

interface Survivor {
  committedEnd: number
  readonly flushedEnd: number
  readonly directory: string
}

/** Checks every replica on one machine, and tracks the records that must survive its restarts. */
export class BrokerChecker {
  #process: NodeProcess | undefined
  #logs: LogManager | undefined
  /** A committed batch that was set aside. The replica fetcher would catch an immediate error. */
  #needlessCopy: string | undefined
  readonly #replicas = new Map<Log, ReplicaChecker>()
  /** The replica that each future log replaces. */
  readonly #futures = new WeakMap<Log, ReplicaChecker>()
  readonly #destinations = new WeakMap<Log, string>()
  /** The replicas that are on disk and have not been loaded again yet. */
  readonly #survivors = new Map<PartitionHistory, Survivor>()
  private readonly machine: Machine
  private readonly histories: Histories
  private readonly context: Omit<ReplicaContext, 'clock'>

  constructor(machine: Machine, histories: Histories, context: Omit<ReplicaContext, 'clock'>) {
    this.machine = machine
    this.histories = histories
    this.context = context
  }

  /** Checks the changes since the last event. */
  check(): void {
    const { process, name } = this.machine
    const copy = this.#needlessCopy
    assertInvariant('a stray log has only the doubtful tail', copy === undefined, () => copy!)
    if (process !== this.#process) this.#processEnded()
    this.#process = process
    if (this.machine.replacedDisks.length > 0) this.#disksReplaced()
    if (process?.logs === undefined) return
    if (process.logs !== this.#logs) this.#checkBeforePromotions(process.logs)
    this.#logs = process.logs
    for (const log of process.logs.logs() as Iterable<PartitionLog>) {
      if (log.offline && !log.isClosed) {
        assertInvariant(
          'only an I/O error takes a log offline',
          process.failedDirectories.has(this.#directoryOf(log)),
          () => `${log.directory} on ${name}`,
        )
      }
      if (log.topic === UNCLEAN_TOPIC) continue
      const replica = this.#replicas.get(log) ?? this.#open(log, process)
      replica?.check()
    }
  }

  /** Allows a replica to lose its records, because it is no longer assigned to this broker. */
  release(history: PartitionHistory): void {
    this.#survivors.delete(history)
  }

  /** A promotion first renames the current log, whose files cannot be read afterwards on Windows. */
  #checkBeforePromotions(logs: LogManager): void {
    const promote = logs.futures.promote.bind(logs.futures)
    logs.futures.promote = (topic, partition) => {
      const current = logs.log(topic, partition)
      if (current !== undefined) this.#replicas.get(current)?.check()
      return promote(topic, partition)
    }
  }

  /** If the last rename of a move fails, the records of the old log exist only at its destination. */
  #directoryOf(log: PartitionLog): string {
    return this.#destinations.get(log) ?? log.logDirectory
  }

  #disksReplaced(): void {
    const replaced = this.machine.replacedDisks.splice(0)
    for (const [history, { directory }] of this.#survivors) {
      if (replaced.includes(directory)) this.#survivors.delete(history)
    }
  }

  #open(log: PartitionLog, { clock, logs }: NodeProcess): ReplicaChecker | undefined {
    // Without `partition.metadata`, a log has no topic id until the broker assigns it to a partition.
    if (log.topicId === undefined || log.offline) return undefined
    const history = this.histories.of(log.topic, log.topicId, log.partition)
    const moved = this.#futures.get(log)
    if (moved !== undefined) this.context.counters['directory moves']++
    const survivingEnd = (moved ?? this.#survivors.get(history))?.committedEnd ?? 0
    if (this.#survivors.delete(history)) this.context.counters['reloaded replicas']++
    const name = `${history.name} on ${this.machine.name}`
    const context = { ...this.context, clock }
    const replica = new ReplicaChecker(log, history, name, context, survivingEnd)
    this.#replicas.set(log, replica)
    const copyToStrayLog = log.copyToStrayLog.bind(log)
    log.copyToStrayLog = (offset, onCopied) => {
      this.#needlessCopy ??= replica.findCommittedFrom(offset)
      copyToStrayLog(offset, onCopied)
    }
    // One metadata fetch can shrink the ISR, which commits records, and then delete the replica.
    const abandon = log.abandon.bind(log)
    log.abandon = (code) => {
      replica.check()
      const future = logs!.futures.log(log.topic, log.partition)
      if (future !== undefined) {
        this.#futures.set(future, replica)
        this.#destinations.set(log, logs!.directoryOf(future).path)
      }
      abandon(code)
    }
    // A commit completes delayed fetches, whose reads can take the log offline in the same event.
    const wentOffline = log.wentOffline.bind(log)
    log.wentOffline = (failure) => {
      replica.extendHistory()
      wentOffline(failure)
    }
    return replica
  }

  #processEnded(): void {
    for (const log of this.#process?.logs?.logs() ?? []) {
      const replica = this.#replicas.get(log)
      if (replica === undefined) continue
      const { history, committedEnd, flushedEnd } = replica
      this.#survivors.set(history, {
        committedEnd,
        flushedEnd,
        directory: this.#directoryOf(replica.log),
      })
    }
    this.#replicas.clear()
    if (!this.#process?.hasLostPower) return
    for (const survivor of this.#survivors.values()) survivor.committedEnd = survivor.flushedEnd
  }
}
