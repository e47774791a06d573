import t from 'tap'
import { ErrorCode } from '../../../../src/protocol/errors.js'
import { NODE_ID } from '../../../support/broker/data-plane-fixture.js'
import { batchOf } from '../../../support/broker/fetch-fixture.js'
import type { Teardown } from '../../../support/teardown.js'
import { part, ShareRig, shared } from './share-fetch-fixture.js'

const ACCEPT = 1

interface Acquired {
  readonly rig: ShareRig
  readonly topicId: string
  /** Accepts the first record and returns the error code. */
  readonly accept: () => Promise<number>
}

async function acquireTwoRecords(t: Teardown): Promise<Acquired> {
  const rig = await ShareRig.start(t)
  const topicId = rig.plane.createTopic('jobs')
  await rig.plane.append('jobs', batchOf('a', 'b'))
  const member = rig.member('one')
  await member.fetch([part(topicId)])
  const accept = async (): Promise<number> => {
    const { responses } = await member.acknowledge([part(topicId, 0, [0, 0, ACCEPT])])
    return responses[0].partitions[0].errorCode
  }
  return { rig, topicId, accept }
}

t.test('acquired records survive a leader epoch bump with the same leader', async (t) => {
  const { rig, topicId, accept } = await acquireTwoRecords(t)
  rig.plane.electLeader(topicId, 0, NODE_ID)
  t.equal(await accept(), ErrorCode.NONE)
  t.strictSame(shared(await rig.member('two').fetch([part(topicId)])), [[0, 0, [], []]])
})

t.test('acquired records are redelivered after leadership moves away and back', async (t) => {
  const { rig, topicId, accept } = await acquireTwoRecords(t)
  rig.plane.electLeader(topicId, 0, 2)
  rig.plane.electLeader(topicId, 0, NODE_ID)
  t.equal(await accept(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION)
  const response = await rig.member('two').fetch([part(topicId)])
  t.strictSame(shared(response), [[0, 0, [[0, 1, 1]], ['a', 'b']]])
})

t.test('an interim leader that this broker never observed fences the cached state', async (t) => {
  const { rig, topicId, accept } = await acquireTwoRecords(t)
  const persister = rig.persister.of({ topicId, partition: 0 })
  persister.leaderEpoch = 1
  rig.plane.electLeader(topicId, 0, NODE_ID)
  rig.plane.electLeader(topicId, 0, NODE_ID)
  t.equal(await accept(), ErrorCode.NOT_LEADER_OR_FOLLOWER)
  await rig.member('two').fetch([part(topicId)])
  t.equal(persister.leaderEpoch, 2, 'the next fetch reloads the state')
})
