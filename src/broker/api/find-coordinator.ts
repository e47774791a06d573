import { toApiError } from '../../controller/api-error.ts'
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import { OFFSETS_TOPIC } from '../../coordinator/group/offsets-topic.ts'
import type { ShareCoordinator } from '../../coordinator/share/share-coordinator.ts'
import { SHARE_STATE_TOPIC } from '../../coordinator/share/share-coordinator-config.ts'
import { parseCoordinatorKey } from '../../coordinator/share/share-partition-key.ts'
import { TRANSACTION_STATE_TOPIC } from '../../coordinator/transaction/transaction-config.ts'
import type { TransactionCoordinator } from '../../coordinator/transaction/transaction-coordinator.ts'
import { type Clocks, pause } from '../../env/time/clock.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler, type Peer, type RequestContext } from '../../network/handler.ts'
import { addRejection } from '../../network/rejections.ts'
import { ErrorCode, errorText, KafkaError } from '../../protocol/errors.ts'
import { invalidField } from '../../protocol/rejection.ts'
import {
  FindCoordinatorRequest,
  FindCoordinatorResponse,
} from '../../protocol/schema/find-coordinator.ts'
import { AclOperation, type Authorizer } from '../../security/authorizer.ts'
import {
  AutoTopicCreation,
  type AutoTopicCreationServices,
} from '../cluster/auto-topic-creation.ts'
import { requireBroker } from '../cluster/cluster-alteration.ts'
import { aliveNodeOf } from '../cluster/metadata-view.ts'
import { requireGroup } from '../groups/group-access.ts'
import { requireTransactionalId } from '../transactions/transaction-access.ts'

/** First version that looks up several keys at once (KIP-699). */
const VERSION_WITH_BATCHES = 4
/** First version that supports share coordinators (KIP-932). */
const VERSION_WITH_SHARES = 6
/**
 * Delay in ms between the responses to two pipelined lookups of one key. librdkafka 2.16 discards the first
 * result after a failed commit. If both arrive together it discards both, and repeats the lookups forever.
 * Apache Kafka's responses are a millisecond or two apart.
 */
const REPEATED_LOOKUP_DELAY_MS = 10

/** Kafka's `FindCoordinatorRequest.CoordinatorType`. */
const CoordinatorType = { GROUP: 0, TRANSACTION: 1, SHARE: 2 } as const

export interface FindCoordinatorServices extends AutoTopicCreationServices {
  readonly groups: GroupCoordinator
  readonly transactions: TransactionCoordinator
  readonly shareStates: ShareCoordinator
  readonly metadata: MetadataImage
  readonly authorizer: Authorizer
  readonly clocks: Clocks
}

/** The partition whose leader coordinates a key. */
interface StatePartition {
  readonly topic: string
  /** Valid only once the topic exists. */
  readonly partition: () => number
}

/** A coordinator's address, or an error. */
interface CoordinatorResult {
  readonly errorCode: number
  readonly errorMessage: string
  readonly nodeId: number
  readonly host: string
  readonly port: number
}

/**
 * Finds the coordinator of a group, transactional id or share partition (Kafka's
 * `KafkaApis.handleFindCoordinatorRequest`). The first request creates the state topic, which is
 * usable when the response is sent.
 */
export const findCoordinator = (services: FindCoordinatorServices): Handler => {
  const creation = new AutoTopicCreation(services)
  /** The key of a connection's latest lookup, if further requests were queued behind it. */
  const pipelinedKeys = new WeakMap<Peer, string | undefined>()
  return handler(FindCoordinatorRequest, FindCoordinatorResponse, {
    handle: async (context, { key, keyType, coordinatorKeys }) => {
      const search = new CoordinatorSearch(services, creation, context)
      if (context.apiVersion >= VERSION_WITH_BATCHES) {
        const coordinators = await Promise.all(
          coordinatorKeys.map(async (each) => ({
            key: each,
            ...(await search.find(keyType, each)),
          })),
        )
        return { coordinators }
      }
      const { peer } = context
      const isRepeated = pipelinedKeys.get(peer) === key
      pipelinedKeys.set(peer, peer.isPipelining ? key : undefined)
      if (isRepeated) await pause(services.clocks.pacing, REPEATED_LOOKUP_DELAY_MS)
      const found = await search.find(keyType, key)
      // These versions also carry a message on success.
      const errorMessage = found.errorMessage || errorText(found.errorCode)
      return { ...found, errorMessage }
    },
    refuse: ({ coordinatorKeys }, error, { apiVersion }) => {
      const failure = notFound(error)
      if (apiVersion < VERSION_WITH_BATCHES) {
        return { ...failure, errorMessage: failure.errorMessage || errorText(failure.errorCode) }
      }
      const coordinators = coordinatorKeys.map((key) => ({ key, ...failure }))
      return { coordinators }
    },
  })
}

class CoordinatorSearch {
  private readonly services: FindCoordinatorServices
  private readonly creation: AutoTopicCreation
  private readonly context: RequestContext

  constructor(
    services: FindCoordinatorServices,
    creation: AutoTopicCreation,
    context: RequestContext,
  ) {
    this.services = services
    this.creation = creation
    this.context = context
  }

  async find(keyType: number, key: string): Promise<CoordinatorResult> {
    try {
      return await this.#leaderOf(this.#statePartitionOf(keyType, key))
    } catch (error) {
      if (!(error instanceof KafkaError)) throw error
      addRejection(this.context, error, { key })
      return notFound(error)
    }
  }

  #statePartitionOf(keyType: number, key: string): StatePartition {
    const { authorizer, groups, transactions, shareStates } = this.services
    const { DESCRIBE } = AclOperation
    switch (keyType) {
      case CoordinatorType.GROUP:
        requireGroup(authorizer, this.context, DESCRIBE, key)
        return { topic: OFFSETS_TOPIC, partition: () => groups.partitions.partitionFor(key) }
      case CoordinatorType.TRANSACTION:
        requireTransactionalId(authorizer, this.context, DESCRIBE, key)
        return { topic: TRANSACTION_STATE_TOPIC, partition: () => transactions.partitionFor(key) }
      case CoordinatorType.SHARE: {
        if (this.context.apiVersion < VERSION_WITH_SHARES) {
          throw invalidField(
            ErrorCode.INVALID_REQUEST,
            'keyType',
            `0 or 1 before version ${VERSION_WITH_SHARES}`,
            keyType,
          )
        }
        requireBroker(authorizer, this.context)
        const coordinatorKey = parseCoordinatorKey(key)
        return {
          topic: SHARE_STATE_TOPIC,
          partition: () => shareStates.partitionFor(coordinatorKey),
        }
      }
      default:
        throw new KafkaError(ErrorCode.INVALID_REQUEST, `Unknown coordinator key type ${keyType}`)
    }
  }

  async #leaderOf({ topic, partition }: StatePartition): Promise<CoordinatorResult> {
    const { metadata } = this.services
    if (!metadata.topicsByName.has(topic)) await this.creation.create([topic], this.context, true)
    const leader = metadata.topicsByName.get(topic)?.partitions.get(partition())?.leader
    const node =
      leader === undefined ? undefined : aliveNodeOf(metadata, leader, this.context.listener)
    if (node === undefined) throw new KafkaError(ErrorCode.COORDINATOR_NOT_AVAILABLE)
    const { nodeId, host, port } = node
    return { errorCode: ErrorCode.NONE, errorMessage: '', nodeId, host, port }
  }
}

function notFound(error: KafkaError): CoordinatorResult {
  const { errorCode, errorMessage } = toApiError(error)
  return { errorCode, errorMessage: errorMessage ?? '', nodeId: -1, host: '', port: -1 }
}
