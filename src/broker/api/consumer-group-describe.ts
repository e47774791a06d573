import { consumerDescribeError } from '../../coordinator/group/consumer/description.ts'
import type {
  DescribedConsumerGroup,
  GroupCoordinator,
} from '../../coordinator/group/group-coordinator.ts'
import type { MetadataImage } from '../../metadata/image.ts'
import { type Handler, handler } from '../../network/handler.ts'
import {
  ConsumerGroupDescribeRequest,
  ConsumerGroupDescribeResponse,
} from '../../protocol/schema/consumer-group-describe.ts'
import type { Authorizer } from '../../security/authorizer.ts'
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts'
import { requireConsumerProtocol } from '../groups/consumer-protocol.ts'
import { describeGroups } from '../groups/group-descriptions.ts'

export interface ConsumerGroupDescribeServices {
  readonly groups: GroupCoordinator
  readonly metadata: MetadataImage
  readonly config: DynamicBrokerConfig
  readonly authorizer: Authorizer
}

/** Describes the state, members and assignments of consumer groups (KIP-848). */
export const consumerGroupDescribe = (services: ConsumerGroupDescribeServices): Handler =>
  handler(ConsumerGroupDescribeRequest, ConsumerGroupDescribeResponse, {
    handle: async (context, request) => {
      requireConsumerProtocol(services)
      const described = describeGroups(services.authorizer, context, request, {
        describe: (groupIds) => services.groups.describeConsumerGroups(context, groupIds),
        errorResult: consumerDescribeError,
        topicsOf,
        forbiddenTopics:
          'The group has described topic(s) that the client is not authorized to describe.',
      })
      return { groups: await described }
    },
    refuse: ({ groupIds }, { code }) => ({
      groups: groupIds.map((groupId) => consumerDescribeError(groupId, code, null)),
    }),
  })

function topicsOf({ members }: DescribedConsumerGroup): ReadonlySet<string> {
  return new Set(
    members
      .flatMap(({ assignment, targetAssignment }) => [assignment, targetAssignment])
      .flatMap(({ topicPartitions }) => topicPartitions.map(({ topicName }) => topicName)),
  )
}
