import { consumerHeartbeatError } from '../../coordinator/group/consumer/heartbeat.js'
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.js'
import type { MetadataImage } from '../../metadata/image.js'
import { type Handler, handler } from '../../network/handler.js'
import { ErrorCode, KafkaError } from '../../protocol/errors.js'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../protocol/schema/consumer-group-heartbeat.js'
import {
  AclOperation,
  type Authorizer,
  type Purpose,
  ResourceType,
} from '../../security/authorizer.js'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.js'
import { requireConsumerProtocol } from '../groups/consumer-protocol.js'
import { requireGroup } from '../groups/group-access.js'

export interface ConsumerGroupHeartbeatServices {
  readonly groups: GroupCoordinator
  readonly metadata: MetadataImage
  readonly config: DynamicBrokerConfig
  readonly authorizer: Authorizer
}

/** Joins, refreshes or leaves a consumer group, and returns the member's assignment (KIP-848). */
export const consumerGroupHeartbeat = (services: ConsumerGroupHeartbeatServices): Handler =>
  handler(ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, {
    handle: (context, request) => {
      const { groups, authorizer } = services
      requireConsumerProtocol(services)
      requireGroup(authorizer, context, AclOperation.READ, request.groupId)
      const mayDescribe = (purpose: Purpose) => (topic: string) =>
        authorizer.isAllowed(context, AclOperation.DESCRIBE, ResourceType.TOPIC, topic, purpose)
      if (request.subscribedTopicNames?.every(mayDescribe('required')) === false) {
        throw new KafkaError(ErrorCode.TOPIC_AUTHORIZATION_FAILED)
      }
      return groups.consumerGroupHeartbeat(context, request, mayDescribe('optional-logged'))
    },
    refuse: (_, error) => ({ ...consumerHeartbeatError(error), errorMessage: null }),
  })
