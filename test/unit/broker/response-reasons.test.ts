import { t } from '#tap'
import { addResponseReason } from '../../../src/broker/response-reasons.ts'
import type { MetadataImage } from '../../../src/metadata/image.ts'
import type { RequestContext } from '../../../src/network/handler.ts'
import { addReason, reportedReasons } from '../../../src/network/rejections.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { otherReason } from '../../../src/protocol/rejection.ts'

const { INVALID_CONFIG, TOPIC_AUTHORIZATION_FAILED, UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION } =
  ErrorCode
const orders = { name: 'orders', partitions: new Map([[0, {}]]) }
const metadata = {
  topicsByName: new Map([['orders', orders]]),
  topicsById: new Map([['id', orders]]),
} as unknown as MetadataImage

const messagesOf = (context: RequestContext): string[] =>
  reportedReasons(context).map(({ message }) => message)

t.test('an unknown topic or partition has a reason only if the metadata confirms it', async (t) => {
  const missingPartition = 'the topic has 1 partition, but the request is for partition 1'
  for (const [part, expected] of [
    [
      { errorCode: UNKNOWN_TOPIC_OR_PARTITION, name: 'other', topicId: 'id' },
      ['topic other does not exist'],
    ],
    [{ errorCode: UNKNOWN_TOPIC_OR_PARTITION, name: 'orders', partition: 1 }, [missingPartition]],
    [{ errorCode: UNKNOWN_TOPIC_OR_PARTITION, topicId: 'id', partition: 1 }, [missingPartition]],
    [{ errorCode: UNKNOWN_TOPIC_ID, name: '', topicId: 'old' }, ['no topic has the id old']],
    [{ errorCode: UNKNOWN_TOPIC_OR_PARTITION, name: 'orders', partition: 0 }, []],
  ] as const) {
    const context = {} as RequestContext
    addResponseReason(context, metadata, part)
    t.strictSame(messagesOf(context), expected, JSON.stringify(part))
  }
})

t.test('a message is added only for the errors that have no reason yet', async (t) => {
  const context = {} as RequestContext
  const denial = {
    kind: 'not-authorized',
    principal: 'User:a',
    operation: 'CREATE',
    resource: 'TOPIC a',
  } as const
  addReason(context, INVALID_CONFIG, otherReason('recorded'), { topic: 'b' })
  addReason(context, TOPIC_AUTHORIZATION_FAILED, denial, { topic: 'a' })
  for (const [name, errorCode] of [
    ['a', TOPIC_AUTHORIZATION_FAILED],
    ['b', INVALID_CONFIG],
    ['c', INVALID_CONFIG],
  ] as const) {
    addResponseReason(context, metadata, { name, errorCode, errorMessage: `About ${name}.` })
  }
  t.strictSame(messagesOf(context), ['recorded', 'User:a is denied CREATE on TOPIC a', 'About c'])
})
