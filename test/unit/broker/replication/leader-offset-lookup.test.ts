// Lookups of a scripted leader's offsets.
import { t } from '#tap'
import type { FollowedPartition } from '../../../../src/broker/replication/followed-partition.ts'
import { LeaderOffsetLookup } from '../../../../src/broker/replication/leader-offset-lookup.ts'
import type { SocketTransport } from '../../../../src/client/socket-transport.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'
import type { ListOffsetsRequest } from '../../../../src/protocol/schema/list-offsets.ts'

const LEADER_EPOCH = 4
const LATEST = -1n

const follow = (topic: string, partition: number, leaderEpoch = LEADER_EPOCH) =>
  ({ partition: { topic, partition }, leaderEpoch }) as FollowedPartition

/** The logs of the topic `a` start at 10, the others at 20. Each has as many records as its index. */
function scriptedLeader() {
  const requests: ListOffsetsRequest[] = []
  const send = async (_in: unknown, _out: unknown, _version: number, body: ListOffsetsRequest) => {
    requests.push(body)
    const topics = body.topics.map(({ name, partitions }) => ({
      name,
      partitions: partitions
        .toReversed()
        .map(({ partitionIndex, currentLeaderEpoch, timestamp }) => ({
          partitionIndex,
          errorCode:
            currentLeaderEpoch === LEADER_EPOCH ? ErrorCode.NONE : ErrorCode.FENCED_LEADER_EPOCH,
          offset: (name === 'a' ? 10 : 20) + (timestamp === LATEST ? partitionIndex : 0),
        })),
    }))
    return { topics }
  }
  const leader = () => ({ send }) as unknown as SocketTransport
  const lookup = new LeaderOffsetLookup({ nodeId: 2, config: { timeoutMs: 1000 }, leader })
  return { lookup, requests }
}

t.test('concurrent lookups share two requests of the replica', async (t) => {
  const { lookup, requests } = scriptedLeader()
  const followed = [follow('a', 1), follow('b', 1), follow('a', 2)]
  t.strictSame(await Promise.all(followed.map((each) => lookup.offsetsOf(each))), [
    { startOffset: 10, endOffset: 11 },
    { startOffset: 20, endOffset: 21 },
    { startOffset: 10, endOffset: 12 },
  ])
  t.strictSame(
    requests.map(({ replicaId }) => replicaId),
    [2, 2],
  )
})

t.test('a later lookup requests only its own partition', async (t) => {
  const { lookup, requests } = scriptedLeader()
  await lookup.offsetsOf(follow('a', 1))
  t.strictSame(await lookup.offsetsOf(follow('b', 3)), { startOffset: 20, endOffset: 23 })
  t.strictSame(
    requests.at(-1)!.topics.map(({ name }) => name),
    ['b'],
  )
})

t.test("a partition's error fails only its own lookup", async (t) => {
  const { lookup } = scriptedLeader()
  const fenced = lookup.offsetsOf(follow('a', 1, LEADER_EPOCH - 1))
  const current = lookup.offsetsOf(follow('a', 2))
  await t.rejects(fenced, { code: ErrorCode.FENCED_LEADER_EPOCH })
  t.strictSame(await current, { startOffset: 10, endOffset: 12 })
})
