import type { Logger } from '../../env/logger.ts'
import type { Random } from '../../env/random.ts'
import type { Clocks } from '../../env/time/clock.ts'
import type { Rejections } from '../../network/rejections.ts'
import type { StateMachineContext } from '../runtime/state-machine.ts'
import type { SharePersister } from '../share/persister.ts'
import type { GroupCoordinatorConfig } from './group-config.ts'
import type { GroupMetadata } from './group-metadata.ts'
import type { GroupStore } from './group-store.ts'
import type { MemberConnections, MemberPeer } from './member-connections.ts'
import type { RegularExpressions } from './modern/regular-expressions.ts'
import type { TopicHashes } from './modern/topic-hashes.ts'

/** The dependencies of the operations on one partition's groups. */
export interface GroupServices {
  readonly clocks: Clocks
  readonly random: Random
  readonly logger: Logger
  readonly config: GroupCoordinatorConfig
  readonly context: StateMachineContext
  readonly groups: GroupStore
  readonly connections: MemberConnections
  /** A live view of the cluster's topics and group configs. */
  readonly metadata: GroupMetadata
  /** Shared by all partitions of the coordinator, like `regularExpressions`. */
  readonly topicHashes: TopicHashes
  readonly regularExpressions: RegularExpressions
  /** Returns the share state persister, which is created after the group coordinator. */
  readonly sharePersister: () => SharePersister
}

/** Request attributes that are not in the request body. */
export interface GroupRequestContext extends Rejections {
  /** Undefined if the request did not arrive on a connection. */
  readonly peer?: MemberPeer
  readonly apiVersion: number
  readonly clientId: string | null
  /** IP address. */
  readonly clientAddress: string
}
