import {
  LeaderRecoveryState,
  NO_LEADER,
  type PartitionImage,
} from '../../../../src/metadata/topic.ts'
import {
  baseOffset,
  nextOffset,
  partitionLeaderEpoch,
} from '../../../../src/protocol/records/index.ts'
import type { PartitionLog } from '../../../../src/storage/log/partition-log.ts'
import { assertInvariant } from '../../../support/broken-invariant.ts'
import type { Machine } from '../machine.ts'
import { describeBatch, readBatches } from '../model/batch.ts'
import { getOrCreate } from '../model/get-or-create.ts'
import type { SimulationContext } from '../simulated-workload.ts'
import { UNCLEAN_TOPIC } from '../topics.ts'

/** A batch, which its leader epoch and base offset identify. */
interface KnownBatch {
  readonly bytes: Buffer
  readonly previous: KnownBatch | undefined
}

interface Replica {
  readonly batches: KnownBatch[]
  truncations: number
  ledEpoch: number
}

/**
 * Checks a partition that has unclean elections. Its histories form a tree. Every replica must hold
 * one path of that tree, and only an unclean election may abandon committed records.
 */
export class UncleanModel {
  readonly #batches = new Map<string, KnownBatch>()
  readonly #replicas = new WeakMap<PartitionLog, Replica>()
  /** The last batch that the leader of each epoch wrote and committed. */
  readonly #committed = new Map<number, KnownBatch>()
  readonly #uncleanEpochs = new Set<number>()
  #image: PartitionImage | undefined
  private readonly context: SimulationContext

  constructor(context: SimulationContext) {
    this.context = context
  }

  /** The newest metadata of the partition on any broker. */
  get image(): PartitionImage | undefined {
    return this.#image
  }

  /** Whether the leader has recovered, and all replicas are in sync and identical. */
  get hasConverged(): boolean {
    const { replicas, isr, leaderRecoveryState } = this.#image!
    const logs = replicas.map((id) => logOf(this.context.cluster.machines[id - 1]!))
    return (
      leaderRecoveryState === LeaderRecoveryState.RECOVERED &&
      isr.length === replicas.length &&
      logs.every((log) => log !== undefined && log.highWatermark === log.logEndOffset) &&
      new Set(logs.map((log) => this.#replicas.get(log!)?.batches.at(-1))).size === 1
    )
  }

  /** Checks all replicas. Runs after every event. */
  check(): void {
    for (const machine of this.context.cluster.machines) {
      const image = machine.broker?.metadata.topicsByName.get(UNCLEAN_TOPIC)?.partitions.get(0)
      if (image === undefined) continue
      if (image.partitionEpoch > (this.#image?.partitionEpoch ?? -1)) this.#image = image
      // A broker that starts late can be the first to show an older election.
      this.#recordUncleanElection(image)
      const log = logOf(machine)
      if (!log?.availability.isWritable) continue
      const replica = this.#read(log, machine.name)
      if (image.leader === machine.id) this.#checkLeader(replica, log, image.leaderEpoch)
    }
  }

  #recordUncleanElection(image: PartitionImage): void {
    const { leader, leaderEpoch, leaderRecoveryState, isr } = image
    if (leaderRecoveryState !== LeaderRecoveryState.RECOVERING || leader === NO_LEADER) return
    assertInvariant(
      'an unclean leader is the only in-sync replica',
      `${isr}` === `${leader}`,
      () => {
        return `leader ${leader} has ISR ${isr}`
      },
    )
    this.#uncleanEpochs.add(leaderEpoch)
    this.context.counters['unclean elections'] = this.#uncleanEpochs.size
  }

  #read(log: PartitionLog, source: string): Replica {
    let replica = this.#replicas.get(log)
    if (replica?.truncations !== log.truncations) {
      replica = { batches: [], truncations: log.truncations, ledEpoch: -1 }
      this.#replicas.set(log, replica)
    }
    const { batches } = replica
    if (endOf(batches.at(-1)) === log.logEndOffset) return replica
    for (const bytes of readBatches(log, endOf(batches.at(-1)), log.logEndOffset)) {
      const [epoch, offset] = [partitionLeaderEpoch(bytes, 0), baseOffset(bytes, 0)]
      const previous = batches.at(-1)
      const known = getOrCreate(this.#batches, `${epoch} ${offset}`, () => ({ bytes, previous }))
      const describe = (): string => `${UNCLEAN_TOPIC} on ${source} has ${describeBatch(bytes)}`
      assertInvariant(
        'replicas that share a batch share all earlier batches',
        known.bytes.equals(bytes) && known.previous === previous && offset === endOf(previous),
        describe,
      )
      assertInvariant(
        'the leader epoch cache matches the log',
        log.epochForOffset(offset) === epoch,
        describe,
      )
      batches.push(known)
    }
    return replica
  }

  #checkLeader(replica: Replica, log: PartitionLog, leaderEpoch: number): void {
    const last = replica.batches.findLast((batch) => endOf(batch) <= log.highWatermark)
    if (last && partitionLeaderEpoch(last.bytes, 0) === leaderEpoch)
      this.#committed.set(leaderEpoch, last)
    if (replica.ledEpoch === leaderEpoch) return
    replica.ledEpoch = leaderEpoch
    for (const [epoch, batch] of this.#committed) {
      if (epoch > leaderEpoch || replica.batches.includes(batch)) continue
      assertInvariant(
        'only an unclean election loses committed records',
        [...this.#uncleanEpochs].some((unclean) => epoch < unclean && unclean <= leaderEpoch),
        () => `the leader of epoch ${leaderEpoch} lacks ${describeBatch(batch.bytes)}`,
      )
      this.#committed.delete(epoch)
      this.context.counters['losses by unclean elections']++
    }
  }
}

const endOf = (batch: KnownBatch | undefined): number => (batch ? nextOffset(batch.bytes, 0) : 0)

const logOf = ({ broker }: Machine): PartitionLog | undefined =>
  broker?.logs.log(UNCLEAN_TOPIC, 0) as PartitionLog | undefined
