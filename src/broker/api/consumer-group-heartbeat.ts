import { consumerHeartbeatError } from '../../coordinator/group/consumer/heartbeat.ts'
import type { GroupCoordinator } from '../../coordinator/group/group-coordinator.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import { ErrorCode, KafkaError } from '../../protocol/errors.ts'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../protocol/schema/consumer-group-heartbeat.ts'
import {
  AclOperation,
  type Authorizer,
  type Purpose,
  ResourceType,
} from '../../security/authorizer.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { requireConsumerProtocol } from '../groups/consumer-protocol.ts'
import { requireGroup } from '../groups/group-access.ts'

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
