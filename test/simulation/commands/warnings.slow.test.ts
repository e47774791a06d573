// @timeout 1800

// Warnings that the generated runs allow, but do not require.
import { t } from '#tap'
import { CommandCluster } from './cluster.ts'
import { samsa } from './command-process.ts'
import { refuse } from './disturbances.ts'
import { ModelTopic } from './model-topic.ts'

async function createTopic(cluster: CommandCluster): Promise<void> {
  const topic = new ModelTopic(cluster, 't', {
    partitions: 1,
    replicas: 1,
    valueBytes: 10,
    hasKeys: false,
  })
  await topic.create()
  await topic.append(0, 2, 'committed')
  await cluster.sleep(500)
}

t.test('a member of a group reports once that it retries its fetches', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    let failures = 5
    cluster.hooks.add((api, exchange) =>
      api === 'Fetch' && failures-- > 0 ? refuse(exchange, 'KAFKA_STORAGE_ERROR') : undefined,
    )
    const { exitCode, stderr } = await samsa(cluster, 'consume t -g g -n 2'.split(' '))
    t.equal(exitCode, 0)
    t.match(stderr, /^samsa: warning: .*KAFKA_STORAGE_ERROR.*; retrying\n?$/)
  }),
)

t.test('a failed commit is reported', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await createTopic(cluster)
    cluster.hooks.add((api, exchange) =>
      api === 'OffsetCommit' ? refuse(exchange, 'TOPIC_AUTHORIZATION_FAILED') : undefined,
    )
    const { exitCode, stderr } = await samsa(cluster, 'consume t -g g -n 2'.split(' '))
    t.equal(exitCode, 1)
    t.match(
      stderr,
      /Offset commit failed: .*TOPIC_AUTHORIZATION_FAILED.*may receive printed records again/,
    )
  }),
)
