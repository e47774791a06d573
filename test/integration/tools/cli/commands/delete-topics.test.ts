// `samsa topics delete` with several topics.
import { t } from '#tap'
import { MAX_RECORDS_PER_USER_OP } from '../../../../../src/controller/decision.ts'
import { startBroker } from '../../../../../src/index.ts'
import { ErrorCode, KafkaError } from '../../../../../src/protocol/errors.ts'
import type { DeleteTopicsRequest } from '../../../../../src/protocol/schema/delete-topics.ts'
import { KafkaOperations } from '../../../../../src/tools/cli/context/kafka-operations.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'

const seed = { topics: { a: {}, b: {}, c: {}, d: {} } }

t.test('the topics before the first missing one are deleted in one request', async (t) => {
  await using broker = await startBroker({ seed })
  const printed: string[] = []
  const run = (line: string) =>
    runCommand(
      'topics',
      ['delete', ...line.split(' '), '-b', broker.bootstrapServers],
      {},
      (text) => printed.push(text),
    )
  await t.rejects(run('b a b x c y'), {
    message: 'there is no topic x (deleted: b and a; not deleted: x, c and y)',
  })
  t.strictSame(printed.splice(0), ['deleted topic b', 'deleted topic a'])
  t.equal(broker.journal.entries({ api: 'DeleteTopics' }).length, 1)
  await t.rejects(run('x c'), { message: 'there is no topic x' })
  t.strictSame(await run('c d --json'), ['{"topics":[{"done":true},{"done":true}]}'])
  t.strictSame([printed, broker.topics()], [[], []])
})

/** Returns the operations on a cluster that has every topic except `missing`, and reverses its responses. */
function scriptedCluster(errorCodeOf: (name: string) => number | undefined) {
  const sizes: number[] = []
  const send = async (...[, , , { topicNames }]: [never, never, never, DeleteTopicsRequest]) => {
    sizes.push(topicNames.length)
    const all = topicNames.map((name) => ({ name, errorCode: errorCodeOf(name) }))
    return { responses: all.filter(({ errorCode }) => errorCode !== undefined).toReversed() }
  }
  const topics = async (names: readonly string[]) =>
    names.map((name) => ({
      name,
      errorCode: name === 'missing' ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.NONE,
    }))
  const brokers = { client: { send }, topics, waitForMetadata: async () => {} }
  return { sizes, kafka: new KafkaOperations(brokers as never, undefined as never) }
}

t.test('a partial failure has the outcome of each topic', async (t) => {
  const errorCodes: Record<string, number> = {
    a: ErrorCode.NONE,
    b: ErrorCode.TOPIC_AUTHORIZATION_FAILED,
    c: ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
    d: ErrorCode.REQUEST_TIMED_OUT,
  }
  const { kafka } = scriptedCluster((name) => errorCodes[name])
  const deleted: string[] = []
  await t.rejects(
    kafka.deleteTopics(['a', 'b', 'c', 'd', 'omitted', 'missing'], (name) => deleted.push(name)),
    {
      message:
        'topic b: TOPIC_AUTHORIZATION_FAILED (deleted: a and c; possibly deleted: d and omitted; not deleted: b and missing)',
    },
  )
  t.strictSame(deleted, ['a', 'c'])
})

t.test("requests stay within the controller's limit, and end at a failure", async (t) => {
  const names = Array.from({ length: 2 * MAX_RECORDS_PER_USER_OP + 1 }, (_, i) => `t${i}`)
  const healthy = scriptedCluster(() => ErrorCode.NONE)
  await healthy.kafka.deleteTopics(names)
  t.strictSame(healthy.sizes, [MAX_RECORDS_PER_USER_OP, MAX_RECORDS_PER_USER_OP, 1])
  const failing = scriptedCluster((name) => {
    if (name === 't10000') throw new KafkaError(ErrorCode.REQUEST_TIMED_OUT)
    return ErrorCode.NONE
  })
  await t.rejects(failing.kafka.deleteTopics([...names, 'missing']), {
    message: /\(deleted: t0, .*; possibly deleted: t10000, .*; not deleted: t20000 and missing\)$/,
  })
  t.equal(failing.sizes.length, 2)
})
