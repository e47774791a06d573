import { ApiKey } from '../../../src/protocol/api-keys.js'
import { createTopic } from '../../support/requests/fixtures.js'
import type { Conversation } from '../../support/requests/session.js'
import { type Script, topicName, versionsOf } from '../script.js'

/** AlterPartitionReassignments and ListPartitionReassignments, as far as one broker goes. */
export const reassignments: Script = {
  name: 'reassignments',
  async run(t) {
    for (const version of versionsOf(ApiKey.AlterPartitionReassignments)) await alter(t, version)
    for (const version of versionsOf(ApiKey.ListPartitionReassignments)) await list(t, version)
  },
}

async function alter(t: Conversation, version: number): Promise<void> {
  const name = topicName('reassign', version)
  await createTopic(t, name, 2)
  const ask = (label: string, topics: object[], more: object = {}) =>
    t.ask(label, ApiKey.AlterPartitionReassignments, version, {
      timeoutMs: 10_000,
      topics,
      ...more,
    })
  const one = (replicas: number[] | null, partitionIndex = 0, topic = name): object[] => [
    { name: topic, partitions: [{ partitionIndex, replicas }] },
  ]
  await ask('where it is', one([1]))
  await ask('to nobody', one([]))
  await ask('to a broker that is not there', one([2]))
  await ask('to one broker twice', one([1, 1]))
  await ask('call off what was not begun', one(null))
  await ask('a partition that is not there', one([1], 2))
  await ask('a topic that is not there', one([1], 0, `${name}-none`))
  await ask('some good, some bad', [
    {
      name,
      partitions: [
        { partitionIndex: 1, replicas: [1] },
        { partitionIndex: 0, replicas: [1, 2] },
      ],
    },
    ...one(null, 0, ''),
  ])
  await ask('a topic without partitions', [{ name, partitions: [] }])
  await ask('nothing', [])
  await ask('without time', one([1]), { timeoutMs: 0 })
  if (version < 1) return
  const fixed = { allowReplicationFactorChange: false }
  await ask('with as many replicas as before', one([1]), fixed)
  await ask('with more replicas, which is not allowed', one([1, 2]), fixed)
  await ask('nothing, with as many replicas as before', [], fixed)
}

async function list(t: Conversation, version: number): Promise<void> {
  const name = topicName('reassigned', version)
  await createTopic(t, name, 2)
  const ask = (label: string, topics: object[] | null, timeoutMs = 10_000) =>
    t.ask(label, ApiKey.ListPartitionReassignments, version, { timeoutMs, topics })
  await ask('of all topics', null)
  await ask('of no topic', [])
  await ask('of one topic', [{ name, partitionIndexes: [0, 1, 2] }])
  await ask('of a topic that is not there', [{ name: `${name}-none`, partitionIndexes: [0] }])
  await ask('without time', null, 0)
}
