import { throttledWarnings } from '../env/log-rate-limiter.ts'
import type { Logger } from '../env/logger.ts'
import type { Random } from '../env/random.ts'
import { type Clock, pause, type Timer } from '../env/time/clock.ts'
import { bootstrapRecords } from '../metadata/bootstrap.ts'
import type { BrokerConfig } from '../metadata/config/broker-config.ts'
import type { MetadataDelta } from '../metadata/delta.ts'
import type { MetadataImage } from '../metadata/image.ts'
import type { MetadataLoader, MetadataPublisher } from '../metadata/loader.ts'
import type { NewRecord } from '../metadata/record.ts'
import { failureFields } from '../network/failure-fields.ts'
import { ErrorCode, KafkaError } from '../protocol/errors.ts'
import { type LeaderAndEpoch, NO_LEADER, NotLeaderError, type RaftClient } from '../raft/client.ts'
import { THIS_NODE } from '../security/authorizer.ts'
import type { MutationQuota } from '../security/quota/mutation-quota.ts'
import { CommitQueue } from '../storage/log/commit-queue.ts'
import { isError } from '../util/realms.ts'
import {
  ActiveController,
  activationRecords,
  type EncodedRecord,
  toEncodedRecord,
} from './active-controller.ts'
import { fence } from './brokers/broker-fencing.ts'
import type {
  ControllerApi,
  ControllerChannel,
  ControllerRequest,
  ControllerRequestContext,
  ControllerResponse,
} from './channel.ts'
import { RESTORE_CLIENT_ID } from './channel.ts'
import type { Decision, DecisionContext, QuorumView } from './decision.ts'
import { type DecideApi, type DecidedApi, decisions, type VoterApi } from './decisions.ts'
import { allowsUncleanElections, electUncleanLeaders } from './elections.ts'
import { PeriodicTasks } from './periodic-tasks.ts'
import { mutationsOf, throttleAtLeast } from './quotas/client-mutations.ts'
import type { TopicRules } from './rules/topic-rules.ts'

/** Maximum number of requests waiting for a commit. Further requests get a retriable error. */
const MAX_PENDING_REQUESTS = 10_000

/** Number of records encoded before yielding to the event loop (about 1 ms of work). */
const RECORDS_PER_YIELD = 256

/** A timer that fires later than this means that the process was suspended. */
const MAX_LATENESS_MS = 1000
/** After a stall longer than this, queued heartbeats get this much time to be processed. */
const GRACE_PERIOD_MS = 50

/** The Raft leader on the same node. */
export interface Quorum extends QuorumView {
  /** Upgrades to `kraft.version` 1, which stores the voter set in the log. */
  upgrade(): void
  /** Handlers for requests that change the voter set. */
  readonly voterHandlers: VoterHandlers
}

type VoterHandler<A extends ControllerApi> = (
  request: ControllerRequest<A>,
) => Promise<ControllerResponse<A>>

export type VoterHandlers = { readonly [A in VoterApi]: VoterHandler<A> }

export interface QuorumControllerOptions {
  readonly raft: RaftClient
  readonly quorum: Quorum
  /** Registered with `raft`. The controller installs itself after the other publishers. */
  readonly loader: MetadataLoader
  /** The node's static configuration. */
  readonly config: BrokerConfig
  /** The pacing clock, because broker sessions must follow the real timing of heartbeats. */
  readonly clock: Clock
  readonly random: Random
  /** The quota on partition creations and deletions. */
  readonly mutations?: MutationQuota
  /** Lets brokers replace the registrations found in the log without waiting for their sessions. */
  readonly ownsBrokers?: boolean | undefined
  /** Rejects new topics whose names differ from another topic's only in case. */
  readonly hasCaseInsensitiveStorage?: boolean
  readonly topicRules?: TopicRules | undefined
  readonly maxPendingRequests?: number
  readonly logger: Logger
  /** The records in `bootstrap.checkpoint`, written to an empty log. */
  readonly bootstrap?: readonly NewRecord[]
  /** Called when a decision cannot be replayed. This is a bug and is fatal for the node. */
  readonly onFault: (error: Error) => void
}

/**
 * Manages the cluster metadata while this node leads the quorum, and serves as the in-process
 * controller channel (Kafka's `QuorumController`).
 *
 * Call `start()` after installing all publishers that must see a decision before its response is
 * sent.
 */
export class QuorumController implements ControllerChannel, MetadataPublisher {
  readonly #options: QuorumControllerOptions
  readonly #commits: CommitQueue
  readonly #warn: (message: string) => void
  #active: ActiveController | undefined
  /** Offset of the last record that all publishers have seen. */
  #committedOffset = -1
  #sessionTimer: Timer | undefined
  /** A session that appears to have expired during a stall, and the end of its grace period. */
  #gracePeriod = { expiryMs: 0, untilMs: 0 }
  #periodicTasks: PeriodicTasks | undefined

  constructor(options: QuorumControllerOptions) {
    this.#options = options
    this.#commits = new CommitQueue(options.maxPendingRequests ?? MAX_PENDING_REQUESTS)
    this.#warn = throttledWarnings(options.logger, options.clock)
  }

  /** Starts following the metadata log. The controller activates when this node becomes leader. */
  start(): void {
    this.#options.loader.install(this)
  }

  /** Stops the controller and fails the pending requests. */
  close(): void {
    this.#options.loader.remove(this)
    this.#resign('The controller is shutting down.')
  }

  get isActive(): boolean {
    return this.#active !== undefined
  }

  async request<A extends ControllerApi>(
    api: A,
    version: number,
    request: ControllerRequest<A>,
    client: ControllerRequestContext,
  ): Promise<ControllerResponse<A>> {
    const { quorum } = this.#options
    const voterHandler = (
      quorum.voterHandlers as { readonly [B in ControllerApi]?: VoterHandler<B> }
    )[api]
    if (voterHandler !== undefined) return voterHandler(request)
    // This call came from inside the commit of another decision, which must finish first.
    while (this.#active?.isAppending) await Promise.resolve()
    const active = this.#active
    if (!active) throw notController(wrongController(this.#options.raft.leaderAndEpoch))
    if (this.#commits.isFull) {
      throw new KafkaError(
        ErrorCode.REQUEST_TIMED_OUT,
        'The controller has too many pending requests.',
      )
    }
    const decide = decisions[api as DecidedApi] as unknown as DecideApi<A>
    const mutations = mutationsOf(this.#options.mutations, client, api, version)
    const { principal, clientId, isDirect } = client
    const isInProcess = principal === THIS_NODE
    const isRestore = isInProcess && clientId === RESTORE_CLIENT_ID
    const requestContext = {
      mutations,
      isDirect,
      isInProcess,
      isRestore,
      hasCaseInsensitiveStorage: this.#options.hasCaseInsensitiveStorage,
      topicRules: isRestore ? undefined : this.#options.topicRules,
      warn: this.#warn,
    }
    const decideNow = () =>
      decide(
        { ...active.context(this.#options.clock), ...requestContext },
        request,
        version,
        principal,
      )
    let decision = decideNow()
    let records: EncodedRecord[] | undefined
    // Skipped for clients with a quota, because deciding again would charge it twice.
    if (decision.records.length > RECORDS_PER_YIELD && mutations === undefined) {
      const { lastOffset } = active
      records = await this.#encodeInChunks(decision.records)
      if (this.#active !== active)
        throw notController('The controller lost leadership while handling the request.')
      // Other records were appended in the meantime and may affect this decision.
      if (active.lastOffset !== lastOffset) {
        decision = decideNow()
        records = undefined
      }
    }
    if (decision.upgradesQuorum) quorum.upgrade()
    const offset = this.#append(active, decision, records)
    if (this.#active !== active)
      throw notController('The controller lost leadership while handling the request.')
    const { length } = decision.records
    this.#options.logger.debug(
      { api, principal, clientId, records: length, offset },
      'processed controller request',
    )
    this.#updateLiveness(active, api, request, decision)
    if (decision.records.some(allowsUncleanElections)) {
      this.#periodicTasks?.runNow(electUncleanLeaders)
    }
    await this.#awaitCommit(offset)
    if (mutations !== undefined) throttleAtLeast(client, mutations.pauseMs)
    return decision.response
  }

  onMetadataUpdate(_delta: MetadataDelta, image: MetadataImage): void {
    this.#committedOffset = image.provenance.offset
    this.#commits.advance(this.#committedOffset + 1)
  }

  onControllerChange({ leaderId, epoch }: LeaderAndEpoch): void {
    this.#resign(`The controller changed; epoch ${epoch} is led by node ${leaderId}.`)
    if (leaderId === this.#options.raft.nodeId) this.#activate(epoch)
  }

  #monotonicMs(): number {
    return this.#options.clock.monotonicMs()
  }

  #activate(epoch: number): void {
    const { raft, quorum, loader, config, random, logger } = this.#options
    const { bootstrap = bootstrapRecords() } = this.#options
    const state = loader.copyState()
    const options = {
      ownsBrokers: this.#options.ownsBrokers,
      raft,
      quorum,
      loader,
      config,
      random,
      epoch,
      state,
    }
    const active = new ActiveController(options, this.#monotonicMs())
    this.#active = active
    logger.info({ epoch }, 'became the active controller')
    const first = activationRecords(active.image, loader.inTransaction, bootstrap, config)
    if (first.length > 0 && !this.#appendInternal(active, first)) return
    // A listener of the appended records may have closed this node.
    if (this.#active !== active) return
    this.#watchSessions(active)
    this.#periodicTasks = new PeriodicTasks(config, this.#options.clock, (decide) => {
      const decision = this.#decideInternal(active, decide)
      if (decision === undefined || decision.records.length === 0) return false
      return this.#appendInternal(active, decision.records) && decision.isIncomplete
    })
  }

  async #encodeInChunks(records: readonly NewRecord[]): Promise<EncodedRecord[]> {
    const done: EncodedRecord[] = []
    for (const record of records) {
      if (done.length % RECORDS_PER_YIELD === 0) await pause(this.#options.clock, 0)
      done.push(toEncodedRecord(record))
    }
    return done
  }

  /** @returns the offset that must be committed for the decision to take effect */
  #append(
    active: ActiveController,
    { records, divisible }: Pick<Decision<unknown>, 'records' | 'divisible'>,
    encoded?: readonly EncodedRecord[],
  ): number {
    if (records.length === 0) return active.lastOffset
    try {
      return active.append(encoded ?? records.map(toEncodedRecord), divisible)
    } catch (error) {
      if (error instanceof NotLeaderError) throw notController(error.message)
      if (!(error instanceof KafkaError)) this.#fault(error)
      throw error
    }
  }

  /** Appends records that no request asked for. Returns whether this node is still the leader. */
  #appendInternal(active: ActiveController, records: readonly NewRecord[]): boolean {
    try {
      this.#append(active, { records, divisible: true })
      return true
    } catch (error) {
      const { logger } = this.#options
      logger.warn(
        { ...failureFields(error), epoch: active.epoch },
        'failed to append controller records to the metadata log',
      )
      return false
    }
  }

  /** Updates broker liveness after a successful registration or heartbeat. */
  #updateLiveness<A extends ControllerApi>(
    active: ActiveController,
    api: A,
    request: ControllerRequest<A>,
    { response }: Pick<Decision<unknown>, 'response'>,
  ): void {
    const { errorCode } = response as { errorCode?: number }
    if (errorCode !== ErrorCode.NONE) return
    if (api === 'BrokerRegistration') {
      active.onRegistration(request as ControllerRequest<'BrokerRegistration'>, this.#monotonicMs())
    } else if (api === 'BrokerHeartbeat') {
      const { shouldShutDown } = response as ControllerResponse<'BrokerHeartbeat'>
      const heartbeat = request as ControllerRequest<'BrokerHeartbeat'>
      active.onHeartbeat(heartbeat, shouldShutDown, this.#monotonicMs())
    } else return
    this.#watchSessions(active)
  }

  #awaitCommit(offset: number): Promise<void> {
    if (offset <= this.#committedOffset) return Promise.resolve()
    return new Promise((resolve, reject) => {
      this.#commits.add(offset + 1, (error) => (error === null ? resolve() : reject(error)))
    })
  }

  /** Sets a timer for the next broker session expiry. */
  #watchSessions(active: ActiveController): void {
    this.#sessionTimer?.cancel()
    const expiryMs = active.nextSessionExpiryMs()
    if (expiryMs === undefined || this.#active !== active) return
    const { clock } = this.#options
    this.#sessionTimer = clock.after(Math.max(0, expiryMs - clock.monotonicMs()), () => {
      this.#onSessionExpiry(active, expiryMs)
    })
  }

  #onSessionExpiry(active: ActiveController, expiryMs: number): void {
    const { clock } = this.#options
    const nowMs = clock.monotonicMs()
    if (nowMs - expiryMs > MAX_LATENESS_MS) {
      // No heartbeat could be received while the process was suspended or in a debugger.
      active.liveness.renewAll(nowMs)
    } else {
      if (nowMs - expiryMs > GRACE_PERIOD_MS && this.#gracePeriod.expiryMs !== expiryMs) {
        this.#gracePeriod = { expiryMs, untilMs: nowMs + GRACE_PERIOD_MS }
      }
      const remainingMs = this.#gracePeriod.untilMs - nowMs
      if (this.#gracePeriod.expiryMs === expiryMs && remainingMs > 0) {
        this.#sessionTimer = clock.after(remainingMs, () => this.#onSessionExpiry(active, expiryMs))
        return
      }
      this.#fenceStaleBroker(active)
    }
    this.#watchSessions(active)
  }

  /** Fences one broker at a time, so that each decision sees the effects of the previous one. */
  #fenceStaleBroker(active: ActiveController): void {
    const broker = active.findStaleBroker(this.#monotonicMs())
    if (!broker) return
    const { logger } = this.#options
    logger.warn({ brokerId: broker.id }, 'fencing a broker whose session has timed out')
    const records = this.#decideInternal(active, (context) => fence(context, broker))
    if (records !== undefined) this.#appendInternal(active, records)
  }

  /** Runs a timer's decision. An exception is fatal for the node, and yields undefined. */
  #decideInternal<T>(
    active: ActiveController,
    decide: (context: DecisionContext) => T,
  ): T | undefined {
    try {
      return decide(active.context(this.#options.clock))
    } catch (error) {
      this.#fault(error)
      return undefined
    }
  }

  #fault(error: unknown): void {
    const cause = isError(error) ? error : new Error(String(error))
    this.#options.logger.error({ err: cause }, 'fatal error in the controller')
    this.#resign('The controller failed.')
    this.#options.onFault(cause)
  }

  #resign(reason: string): void {
    this.#active = undefined
    this.#sessionTimer?.cancel()
    this.#periodicTasks?.close()
    this.#commits.fail(notController(reason))
  }
}

/** Kafka's message (`ControllerExceptions`). */
const wrongController = ({ leaderId }: LeaderAndEpoch): string =>
  leaderId === NO_LEADER
    ? 'No controller appears to be active.'
    : `The active controller appears to be node ${leaderId}.`

function notController(message: string): KafkaError {
  return new KafkaError(ErrorCode.NOT_CONTROLLER, message)
}
