import { t } from '#tap'
import { configureTopology } from '../../../../../src/coordinator/group/streams/configure-topology.ts'
import type { Subtopology } from '../../../../../src/coordinator/group/streams/topology.ts'
import { RECORDED_TOPOLOGIES, readRecorded } from '../../../../support/streams-tasks/recorded.ts'
import { configureWithSamsa } from '../../../../support/streams-tasks/samsa.ts'
import type { TopologyInput } from '../../../../support/streams-tasks/topologies.ts'

t.test('configured topologies match Apache Kafka', async (t) => {
  const recorded = readRecorded<TopologyInput>(RECORDED_TOPOLOGIES)
  t.strictSame(
    recorded.map(({ question }) => configureWithSamsa(question)),
    recorded.map(({ answer }) => answer),
  )
})

const subtopology = (subtopologyId: string, more: Partial<Subtopology>): Subtopology => ({
  subtopologyId,
  sourceTopics: [],
  sourceTopicRegex: [],
  stateChangelogTopics: [],
  repartitionSinkTopics: [],
  repartitionSourceTopics: [],
  copartitionGroups: [],
  ...more,
})

t.test('a chain of thousands of subtopologies is resolved in one pass', async (t) => {
  const length = 5000
  const chain = Array.from({ length }, (_, n) => {
    const topic = { name: `r${n}`, partitions: 0, replicationFactor: 0, topicConfigs: [] }
    return subtopology(`${n}`, {
      sourceTopics: n === 0 ? ['in'] : [],
      repartitionSourceTopics: n === 0 ? [] : [topic],
      repartitionSinkTopics: [`r${n + 1}`],
    })
  })
  let lookups = 0
  const { subtopologies } = configureTopology({ epoch: 0, subtopologies: chain }, (topic) => {
    lookups++
    return topic === 'in' ? 7 : undefined
  })
  t.equal(subtopologies?.get(`${length - 1}`)?.taskCount, 7)
  t.ok(lookups < 10 * length, `${lookups}`)
})
