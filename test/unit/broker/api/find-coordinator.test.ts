import { t } from '#tap'
import { findCoordinator } from '../../../../src/broker/api/find-coordinator.ts'
import { metadata } from '../../../../src/broker/api/metadata.ts'
import type {
  ControllerChannel,
  ControllerRequestContext,
} from '../../../../src/controller/channel.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { AclOperation } from '../../../../src/security/authorizer.ts'
import { denyingAuthorizer, sendRequest, servicesOf } from '../admin-fixtures.ts'

t.test('a coordinator topic is created as the broker, not as the requesting client', async (t) => {
  const contexts: ControllerRequestContext[] = []
  const controller = {
    request: async (_api: string, _version: number, _request: object, context: object) => {
      contexts.push(context as ControllerRequestContext)
      return { topics: [] }
    },
  } as unknown as ControllerChannel
  const authorizer = denyingAuthorizer((operation) => operation === AclOperation.CREATE)
  const services = { ...servicesOf({ controller, authorizer }), groups: {}, transactions: {} }

  const found = await sendRequest(findCoordinator(services as never), 4, {
    keyType: 0,
    coordinatorKeys: ['a'],
  })
  t.equal(found.coordinators[0].errorCode, ErrorCode.COORDINATOR_NOT_AVAILABLE)
  t.equal(contexts.length, 1)
  t.equal(contexts[0]!.clientAddress, undefined)

  const { topics } = await sendRequest(metadata(services as never), 12, {
    topics: [{ name: '__consumer_offsets' }],
    allowAutoTopicCreation: true,
  })
  t.equal(topics[0].errorCode, ErrorCode.TOPIC_AUTHORIZATION_FAILED)
  t.equal(contexts.length, 1)
})
