import { t } from '#tap'
import {
  ConsumerGroupHeartbeatRequest,
  ConsumerGroupHeartbeatResponse,
} from '../../../../../src/protocol/schema/consumer-group-heartbeat.ts'
import { runTool } from '../../../../../src/tools/cli/kafka-tools/run.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { topicDetail } from '../../../../../src/tools/console/topics/topic-views.ts'
import { assertMatch } from '../../../../support/assert-match.ts'
import {
  produceTo,
  startKafka,
  startKafkaCluster,
} from '../../../../support/client/kafka-fixture.ts'
import { until } from '../../../../support/until.ts'

const records = [0, 1, 2].flatMap((partition) =>
  Array.from({ length: 10 }, () => ({ partition, value: 'x' })),
)

/** Returns the options that select the Kafka protocol and the control API. */
const targets = (server: { bootstrapServers: string; controlUrl: string | undefined }) => [
  ['--bootstrap', server.bootstrapServers],
  ['--control', server.controlUrl!],
]

const run = async (target: readonly string[], name: string, ...args: string[]) =>
  (await runCommand(name, [...args, ...target], {})).join('\n')

t.test('group offsets include assigned partitions without a commit', async (t) => {
  const seed = { topics: { t: { partitions: 3, records } } }
  const { broker, kafka } = await startKafka(t, { controlPort: 0, seed })
  await kafka.commitOffsets('h', { t: { 1: 2 } })
  await until(async () => {
    const { assignment } = await kafka.brokers
      .coordinator('group', 'h')
      .send(ConsumerGroupHeartbeatRequest, ConsumerGroupHeartbeatResponse, 1, {
        groupId: 'h',
        memberId: 'member',
        memberEpoch: 0,
        rebalanceTimeoutMs: 60_000,
        subscribedTopicNames: ['t'],
        topicPartitions: [],
      })
    return assignment?.topicPartitions.length === 1
  })
  for (const target of targets(broker)) {
    t.match(await run(target, 'groups', 'offsets', 'h'), /\nt +0 +- +10\nt +1 +2 +8\nt +2 +- +10$/)
    t.strictSame(JSON.parse(await run(target, 'groups', 'offsets', 'h', '--json')), {
      offsets: [{ topic: 't', partition: 1, offset: 2, metadata: '', lag: 8 }],
      uncommitted: [0, 2].map((partition) => ({ topic: 't', partition, lag: 10 })),
      lag: 28,
    })
    for (const args of [['--lag'], ['describe', 'h', '--lag'], ['offsets', 'h', '--json']]) {
      const notices: string[] = []
      await runCommand('groups', [...args, ...target], {}, undefined, {
        notify: (text) => notices.push(text),
      })
      // Only the broker knows that the member has not started at a later offset.
      t.match(
        notices.join(),
        target[0] === '--control' ? /^$/ : /^warning: .* upper bound.* t-0 and t-2/,
      )
    }
  }
})

t.test('a stopped broker is down, and its partitions are unavailable', async (t) => {
  const { cluster, kafka } = await startKafkaCluster(t, { controlPort: 0 })
  await kafka.createTopic({ name: 't', partitions: 3, replicationFactor: 1 })
  await produceTo(kafka, 't', records)
  await kafka.commitOffsets('g', { t: 2 })
  const views = cluster.topic('t').partitions()
  const lost = views.findIndex(({ leader }) => leader === 2)
  await cluster.brokers.find(({ nodeId }) => nodeId === 2)!.stop()
  await until(() => cluster.topic('t').partitions()[lost]!.leader === -1)
  const [protocol] = targets(cluster)
  await until(async () => / yes\n +2 .* down \(fenced\)$/.test(await run(protocol!, 'brokers')))
  for (const target of targets(cluster)) {
    const json = async (name: string, ...args: string[]) =>
      JSON.parse(await run(target, name, ...args, '--json'))
    t.match(await run(target, 'topics'), /\nt +3 +20 +incomplete: 1 partition unavailable$/)
    assertMatch(t, (await json('topics')).topics, [{ messageCount: 20, unavailablePartitions: 1 }])
    const described = await run(target, 'topics', 'describe', 't')
    t.match(described, /none +\d+ +- +- +- +- +2 +\S+ +unavailable/)
    t.match(described, / 10 +1 +1$/m)
    const { partitions } = await json('topics', 'describe', 't')
    assertMatch(t, partitions[lost], { replicas: [2], isAvailable: false, logEndOffset: null })
    t.match(
      await run(target, 'groups', 'offsets', 'g'),
      new RegExp(`t +${lost} +2 +- +unavailable`),
    )
    const { offsets, lag } = await json('groups', 'offsets', 'g')
    t.strictSame(
      [lag, ...offsets.map((each: { lag: number | null }) => each.lag)],
      [null, ...views.map((_, i) => (i === lost ? null : 8))],
    )
  }
  const lines: string[] = []
  const describe = ['--bootstrap-server', cluster.bootstrapServers, '--describe', '--group', 'g']
  await runTool('kafka-consumer-groups', describe, {
    print: (line) => lines.push(line),
    printStderr: () => {},
    write: async () => true,
    onStopSignal: () => {},
  })
  t.match(lines.join('\n'), new RegExp(`g +t +${lost} +2 +- +- `))
  t.match(await topicDetail(kafka.brokers, 't'), { messages: 20, unavailable: 1 })
  await kafka.commitOffsets('g', { t: 10 })
  await t.rejects(cluster.waitForProcessed('g', 't', { timeoutMs: 50 }), /without a leader/)
})
