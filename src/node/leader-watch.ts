import type { Logger } from '../env/logger.ts'
import { addressText } from '../env/net/address-text.ts'
import type { NetworkAddress } from '../env/net/network.ts'
import type { Clock, Timer } from '../env/time/clock.ts'
import type { MetadataPublisher } from '../metadata/loader.ts'
import { type LeaderAndEpoch, NO_LEADER } from '../raft/client.ts'
import type { VoterSet } from '../raft/voter-set.ts'

/** Time without a leader before the warning, in ms. Elections and a cluster start normally take less. */
const WARNING_DELAY_MS = 10_000

export interface LeaderWatchOptions {
  readonly nodeId: number
  readonly raft: {
    readonly voters: VoterSet
    readonly leaderAndEpoch?: LeaderAndEpoch
    addressOf(nodeId: number): NetworkAddress | undefined
  }
  /** Whether other nodes send this node requests for the leader although it is not the leader. */
  readonly isTakenForLeader: () => boolean
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
}

/**
 * Warns when the metadata quorum has no leader. The node can then neither start nor change metadata, and no failing
 * request would reveal the cause.
 */
export class LeaderWatch implements MetadataPublisher {
  readonly #options: LeaderWatchOptions
  #timer: Timer | undefined
  #isClosed = false

  constructor(options: LeaderWatchOptions) {
    this.#options = options
    this.#startTimer()
  }

  onMetadataUpdate(): void {}

  onControllerChange({ leaderId }: LeaderAndEpoch): void {
    if (leaderId === NO_LEADER) this.#startTimer()
    else this.#cancelTimer()
  }

  close(): void {
    this.#isClosed = true
    this.#cancelTimer()
  }

  /** Consecutive failed elections produce one warning. */
  #startTimer(): void {
    // A stopping node loses its leader, and a new timer would keep the process alive.
    if (this.#isClosed) return
    this.#timer ??= this.#options.clock.after(WARNING_DELAY_MS, () => this.#warn())
  }

  #cancelTimer(): void {
    this.#timer?.cancel()
    this.#timer = undefined
  }

  #warn(): void {
    const { nodeId, raft, isTakenForLeader, logger } = this.#options
    // A leader reports its election only after it has replayed its log, which may be large.
    if (raft.leaderAndEpoch?.leaderId === nodeId) return
    const voters = raft.voters.voters().map(({ id }) => {
      const address = raft.addressOf(id)
      return address === undefined ? `${id}` : `${id}@${addressText(address)}`
    })
    if (isTakenForLeader()) {
      logger.warn(
        { nodeId },
        'Duplicate node.id: another node with this ID is the leader of the metadata quorum',
      )
    } else if (voters.length === 0) {
      logger.warn(
        { nodeId },
        'No metadata quorum leader found at controller.quorum.bootstrap.servers; a new cluster needs a controller formatted with --standalone or --initial-controllers',
      )
    } else {
      logger.warn(
        { nodeId, voters },
        'The metadata quorum has no leader: a majority of its voters must be running and able to reach each other',
      )
    }
  }
}
