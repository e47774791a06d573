import type { Random } from '../../env/random.ts'
import type { BrokerRegistration } from '../../metadata/cluster.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'

/** Brokers in a fixed order. Each partition starts one position further along. */
class BrokerList {
  #offset = 0
  #epoch = 0
  #index = 0
  private readonly ids: number[]

  constructor(ids: number[], random: Random) {
    this.ids = ids
    ids.sort((a, b) => a - b)
    if (ids.length > 0) this.#offset = random.int(ids.length)
  }

  /** Returns the next broker for the partition numbered `epoch`, or undefined if none is left. */
  next(epoch: number): number | undefined {
    if (this.ids.length === 0) return undefined
    if (this.#epoch !== epoch) {
      this.#epoch = epoch
      this.#index = 0
      this.#offset = (this.#offset + 1) % this.ids.length
    }
    if (this.#index >= this.ids.length) return undefined
    return this.ids[(this.#index++ + this.#offset) % this.ids.length]
  }

  shuffle(random: Random): void {
    shuffle(this.ids, random)
  }
}

interface Rack {
  readonly name: string | null
  readonly fenced: BrokerList
  readonly unfenced: BrokerList
}

function shuffle<T>(items: T[], random: Random): void {
  for (let last = items.length - 1; last > 0; last--) {
    const other = random.int(last + 1)
    ;[items[last], items[other]] = [items[other]!, items[last]!]
  }
}

function invalid(message: string): KafkaError {
  return new KafkaError(ErrorCode.INVALID_REPLICATION_FACTOR, message)
}

/** Checks whether a broker may get new partitions. A stopped broker may, as it can return. */
function isUsable(broker: BrokerRegistration): boolean {
  const isStopping = broker.inControlledShutdown && !broker.fenced
  return !isStopping && !isCordoned(broker)
}

/** Returns the brokers that may get new partitions. */
export function usableBrokers(image: MetadataImage): BrokerRegistration[] {
  return [...image.brokers.values()].filter(isUsable)
}

/** Checks whether all of a broker's log directories are cordoned. */
export function isCordoned({ directories, cordonedDirectories }: BrokerRegistration): boolean {
  return directories.length > 0 && directories.every((id) => cordonedDirectories?.includes(id))
}

function racksOf(brokers: readonly BrokerRegistration[], random: Random): Rack[] {
  const names = [...new Set(brokers.map(({ rack }) => rack))]
  names.sort((a, b) => (a === b ? 0 : a === null ? -1 : b === null ? 1 : a < b ? -1 : 1))
  return names.map((name) => {
    const ids = (fenced: boolean): number[] =>
      brokers.filter((each) => each.rack === name && each.fenced === fenced).map(({ id }) => id)
    const fenced = new BrokerList(ids(true), random)
    return { name, fenced, unfenced: new BrokerList(ids(false), random) }
  })
}

/** Chooses the replicas of successive partitions. */
class StripedPlacer {
  #epoch = 0
  #offset: number
  private readonly racks: Rack[]
  private readonly unfencedBrokers: number
  private readonly random: Random

  constructor(racks: Rack[], unfencedBrokers: number, random: Random) {
    this.racks = racks
    this.unfencedBrokers = unfencedBrokers
    this.random = random
    this.#offset = random.int(racks.length)
  }

  next(replicationFactor: number): number[] {
    // The current order has been used up.
    if (this.#epoch === this.unfencedBrokers && this.unfencedBrokers > 1) this.#reshuffle()
    if (this.#offset === this.racks.length) this.#offset = 0
    const brokers: number[] = []
    let leaderRack = this.#offset
    while (brokers.length === 0) {
      const leader = this.racks[leaderRack]!.unfenced.next(this.#epoch)
      if (leader !== undefined) brokers.push(leader)
      else leaderRack = (leaderRack + 1) % this.racks.length
    }
    let rackIndex = this.#offset
    let skip = leaderRack
    while (brokers.length < replicationFactor) {
      if (rackIndex === skip) {
        // The leader already represents its rack in the first round.
        skip = -1
      } else {
        const rack = this.racks[rackIndex]!
        const replica = rack.unfenced.next(this.#epoch) ?? rack.fenced.next(this.#epoch)
        if (replica !== undefined) brokers.push(replica)
      }
      rackIndex = (rackIndex + 1) % this.racks.length
    }
    this.#epoch++
    this.#offset++
    return brokers
  }

  #reshuffle(): void {
    shuffle(this.racks, this.random)
    for (const { fenced, unfenced } of this.racks) {
      fenced.shuffle(this.random)
      unfenced.shuffle(this.random)
    }
    this.#epoch = 0
  }
}

/**
 * Spreads partitions over brokers and racks (Kafka's `StripedReplicaPlacer`). Leaders are spread
 * evenly, a rack gets a second replica only when all racks have one, and fenced brokers are never
 * leaders.
 *
 * @returns the replicas of each partition, preferred leader first
 * @throws KafkaError INVALID_REPLICATION_FACTOR if there are too few brokers
 */
export function placeReplicas(
  image: MetadataImage,
  partitions: number,
  replicationFactor: number,
  random: Random,
): number[][] {
  if (replicationFactor <= 0) {
    throw invalid(
      `Invalid replication factor ${replicationFactor}: the replication factor must be positive.`,
    )
  }
  const brokers = usableBrokers(image)
  const unfenced = brokers.filter(({ fenced }) => !fenced).length
  if (unfenced === 0) {
    throw invalid('All brokers are currently fenced, or have all their log directories cordoned.')
  }
  if (replicationFactor > brokers.length) {
    throw invalid(
      `The target replication factor of ${replicationFactor} cannot be reached because only ` +
        `${brokers.length} broker(s) are registered or some brokers have all their log directories cordoned.`,
    )
  }
  const placer = new StripedPlacer(racksOf(brokers, random), unfenced, random)
  return Array.from({ length: partitions }, () => placer.next(replicationFactor))
}
