import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import type { Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

/** AlterPartitionReassignments and ListPartitionReassignments on a single broker. */
export const reassignments: Script = {
  name: 'reassignments',
  async run(t) {
    for (const version of versionsOf(ApiKey.AlterPartitionReassignments)) await alter(t, version)
    for (const version of versionsOf(ApiKey.ListPartitionReassignments)) await list(t, version)
  },
}

async function alter(t: Session, version: number): Promise<void> {
  const name = topicName('reassign', version)
  await createTopic(t, name, 2)
  const request = (label: string, topics: object[], more: object = {}) =>
    t.request(label, ApiKey.AlterPartitionReassignments, version, {
      timeoutMs: 10_000,
      topics,
      ...more,
    })
  const one = (replicas: number[] | null, partitionIndex = 0, topic = name): object[] => [
    { name: topic, partitions: [{ partitionIndex, replicas }] },
  ]
  await request('to the current replicas', one([1]))
  await request('an empty replica list [INVALID_REPLICA_ASSIGNMENT]', one([]))
  await request('to an unknown broker [INVALID_REPLICA_ASSIGNMENT]', one([2]))
  await request('to one broker twice [INVALID_REPLICA_ASSIGNMENT]', one([1, 1]))
  await request('cancel without a reassignment [NO_REASSIGNMENT_IN_PROGRESS]', one(null))
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', one([1], 2))
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', one([1], 0, `${name}-none`))
  await request(
    'valid and invalid entries [UNKNOWN_TOPIC_OR_PARTITION and INVALID_REPLICA_ASSIGNMENT]',
    [
      {
        name,
        partitions: [
          { partitionIndex: 1, replicas: [1] },
          { partitionIndex: 0, replicas: [1, 2] },
        ],
      },
      ...one(null, 0, ''),
    ],
  )
  await request('a topic without partitions', [{ name, partitions: [] }])
  await request('an empty request', [])
  await request('timeout 0 [REQUEST_TIMED_OUT]', one([1]), { timeoutMs: 0 })
  if (version < 1) return
  const fixed = { allowReplicationFactorChange: false }
  await request('the same replication factor', one([1]), fixed)
  await request(
    'an unknown broker, with a fixed replication factor [INVALID_REPLICA_ASSIGNMENT]',
    one([1, 2]),
    fixed,
  )
  await request('no topics, with a fixed replication factor', [], fixed)
}

async function list(t: Session, version: number): Promise<void> {
  const name = topicName('reassigned', version)
  await createTopic(t, name, 2)
  const request = (label: string, topics: object[] | null, timeoutMs = 10_000) =>
    t.request(label, ApiKey.ListPartitionReassignments, version, { timeoutMs, topics })
  await request('all topics', null)
  await request('no topics', [])
  await request('one topic', [{ name, partitionIndexes: [0, 1, 2] }])
  await request('an unknown topic', [{ name: `${name}-none`, partitionIndexes: [0] }])
  await request('timeout 0 [NONE]', null, 0)
}
