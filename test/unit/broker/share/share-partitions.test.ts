import { t } from '#tap'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import { NODE_ID } from '../../../support/broker/data-plane-fixture.ts'
import { batchOf } from '../../../support/broker/fetch-fixture.ts'
import type { Teardown } from '../../../support/teardown.ts'
import { partitionRequest, ShareFetchFixture, summary } from './share-fetch-fixture.ts'

const ACCEPT = 1

interface Acquired {
  readonly fixture: ShareFetchFixture
  readonly topicId: string
  /** Accepts the first record and returns the error code. */
  readonly accept: () => Promise<number>
}

async function acquireTwoRecords(t: Teardown): Promise<Acquired> {
  const fixture = await ShareFetchFixture.start(t)
  const topicId = fixture.plane.createTopic('jobs')
  await fixture.plane.append('jobs', batchOf('a', 'b'))
  const member = fixture.member('one')
  await member.fetch([partitionRequest(topicId)])
  const accept = async (): Promise<number> => {
    const { responses } = await member.acknowledge([partitionRequest(topicId, 0, [0, 0, ACCEPT])])
    return responses[0].partitions[0].errorCode
  }
  return { fixture, topicId, accept }
}

t.test('acquired records survive a leader epoch bump with the same leader', async (t) => {
  const { fixture, topicId, accept } = await acquireTwoRecords(t)
  fixture.plane.electLeader(topicId, 0, NODE_ID)
  t.equal(await accept(), ErrorCode.NONE)
  t.strictSame(summary(await fixture.member('two').fetch([partitionRequest(topicId)])), [
    [0, 0, [], []],
  ])
})

t.test('acquired records are redelivered after leadership moves away and back', async (t) => {
  const { fixture, topicId, accept } = await acquireTwoRecords(t)
  fixture.plane.electLeader(topicId, 0, 2)
  fixture.plane.electLeader(topicId, 0, NODE_ID)
  t.equal(await accept(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const response = await fixture.member('two').fetch([partitionRequest(topicId)])
  t.strictSame(summary(response), [[0, 0, [[0, 1, 1]], ['a', 'b']]])
})

t.test('an interim leader that this broker never observed fences the cached state', async (t) => {
  const { fixture, topicId, accept } = await acquireTwoRecords(t)
  const persister = fixture.persister.of({ topicId, partition: 0 })
  persister.leaderEpoch = 1
  fixture.plane.electLeader(topicId, 0, NODE_ID)
  fixture.plane.electLeader(topicId, 0, NODE_ID)
  t.equal(await accept(), ErrorCode.NOT_LEADER_OR_FOLLOWER)
  await fixture.member('two').fetch([partitionRequest(topicId)])
  t.equal(persister.leaderEpoch, 2, 'the next fetch reloads the state')
})
