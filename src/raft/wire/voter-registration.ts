import { LATEST_VERSION } from '../../client/node-client.ts'
import type { NodeClients } from '../../client/node-clients.ts'
import type { SocketTransport } from '../../client/socket-transport.ts'
import type { Logger } from '../../env/logger.ts'
import type { Clock, Timer } from '../../env/time/clock.ts'
import { ErrorCode, KafkaError, requireNone } from '../../protocol/errors.ts'
import { AddRaftVoterRequest, AddRaftVoterResponse } from '../../protocol/schema/add-raft-voter.ts'
import {
  RemoveRaftVoterRequest,
  RemoveRaftVoterResponse,
} from '../../protocol/schema/remove-raft-voter.ts'
import {
  UpdateRaftVoterRequest,
  UpdateRaftVoterResponse,
} from '../../protocol/schema/update-raft-voter.ts'
import type { RaftDriver } from '../driver.ts'
import { isSameVoter, type Voter } from '../voter-set.ts'

export interface VoterRegistrationOptions {
  /** This node's voter entry, whether or not it is in the voter set. */
  readonly self: Voter
  readonly clusterId: string
  readonly raft: RaftDriver
  /** Clients for reaching the leader. */
  readonly clients: NodeClients
  /** The pacing clock. */
  readonly clock: Clock
  readonly logger: Logger
  /** The check interval in ms: `controller.quorum.fetch.timeout.ms`, as in Kafka. */
  readonly periodMs: number
  /** Whether to join the voters automatically: `controller.quorum.auto.join.enable` (KIP-1186). */
  readonly autoJoin: boolean
  /** The timeout of AddRaftVoter in ms. */
  readonly timeoutMs: number
}

/** A leader that does not support UpdateRaftVoter does not need the update. */
const ACCEPTED_CODES: readonly number[] = [ErrorCode.NONE, ErrorCode.UNSUPPORTED_VERSION]

/** Keeps this controller's entry in the voter set up to date (KIP-853). */
export class VoterRegistration {
  readonly #options: VoterRegistrationOptions
  #timer: Timer | undefined
  #isClosed = false
  /** With a static voter set: the last epoch whose leader received this node's details. */
  #updatedEpoch = -1

  constructor(options: VoterRegistrationOptions) {
    this.#options = options
    this.#scheduleCheck()
  }

  close(): void {
    this.#isClosed = true
    this.#timer?.cancel()
  }

  #scheduleCheck(): void {
    if (this.#isClosed) return
    const { clock, periodMs } = this.#options
    this.#timer = clock.after(periodMs, () => {
      void this.#check()
        .catch((error: unknown) => {
          const { logger } = this.#options
          logger.debug(
            { reason: String(error) },
            'failed to update the voter entry of this controller',
          )
        })
        .then(() => this.#scheduleCheck())
    })
  }

  async #check(): Promise<void> {
    const { raft, self, autoJoin } = this.#options
    const { core, voters } = raft
    // A leader writes its own entry.
    if (core.state.name !== 'follower') return
    const { epoch } = core.state
    const isDynamic = core.kraftVersion > 0
    const known = voters.get(self.id)
    if (known !== undefined && voters.has(self)) {
      const isKnown = isDynamic ? isSameVoter(known, self) : this.#updatedEpoch === epoch
      if (!isKnown) await this.#update(epoch)
    } else if (isDynamic && autoJoin) {
      await (known === undefined ? this.#add() : this.#remove(known))
    }
  }

  async #update(epoch: number): Promise<void> {
    const { clusterId, self } = this.#options
    const request = {
      clusterId,
      currentLeaderEpoch: epoch,
      voterId: self.id,
      voterDirectoryId: self.directoryId,
      listeners: [...self.endpoints],
      kRaftVersionFeature: {
        minSupportedVersion: self.kraftVersionMin,
        maxSupportedVersion: self.kraftVersionMax,
      },
    }
    const { errorCode } = await this.#leader()
      .send(UpdateRaftVoterRequest, UpdateRaftVoterResponse, LATEST_VERSION, request)
      .catch((error: unknown) => {
        // A leader before Kafka 3.9 does not have this API.
        if (error instanceof KafkaError) return { errorCode: error.code }
        throw error
      })
    if (!ACCEPTED_CODES.includes(errorCode)) throw new KafkaError(errorCode as ErrorCode)
    this.#updatedEpoch = epoch
  }

  async #add(): Promise<void> {
    const { clusterId, self, timeoutMs, logger } = this.#options
    const response = await this.#leader().send(
      AddRaftVoterRequest,
      AddRaftVoterResponse,
      LATEST_VERSION,
      {
        clusterId,
        timeoutMs,
        voterId: self.id,
        voterDirectoryId: self.directoryId,
        listeners: [...self.endpoints],
        // The commit needs this node, which counts as a voter only after it fetches the change.
        ackWhenCommitted: false,
      },
    )
    requireNone(response.errorCode, response.errorMessage)
    logger.info({ directoryId: self.directoryId }, 'this controller joined the voter set')
  }

  /** Removes this node's former entry, whose log directory was lost. */
  async #remove(former: Voter): Promise<void> {
    const { clusterId, logger } = this.#options
    const response = await this.#leader().send(
      RemoveRaftVoterRequest,
      RemoveRaftVoterResponse,
      LATEST_VERSION,
      {
        clusterId,
        voterId: former.id,
        voterDirectoryId: former.directoryId,
      },
    )
    requireNone(response.errorCode, response.errorMessage)
    logger.info(
      { directoryId: former.directoryId },
      'removed the former voter entry of this controller, which had another directory id',
    )
  }

  #leader(): SocketTransport {
    const { raft, clients } = this.#options
    const { leaderId } = raft.leaderAndEpoch
    const address = raft.addressOf(leaderId)
    if (address === undefined) throw new Error(`the address of leader ${leaderId} is unknown`)
    return clients.to(leaderId, address)
  }
}
