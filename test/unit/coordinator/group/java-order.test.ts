import { t } from '#tap'
import {
  preferredAssignor,
  preferredAssignorAfter,
} from '../../../../src/coordinator/group/consumer/assignors.ts'
import { ConsumerGroup } from '../../../../src/coordinator/group/consumer/consumer-group.ts'
import { newMember } from '../../../../src/coordinator/group/consumer/consumer-group-member.ts'
import { GroupStore } from '../../../../src/coordinator/group/group-store.ts'
import { partitionsInOrder } from '../../../../src/coordinator/group/offsets-topic.ts'
import { inTimelineOrder, javaHashCode } from '../../../../src/protocol/java/hash.ts'

/** The expected orders in this file were observed on Apache Kafka 4.3.1. */

const MEMBERS = ['m0', 'm1', 'm2', 'm3', 'm4', 'm5', 'm6']

t.test("members are described in Kafka's hash table order", async (t) => {
  const order = (count: number) => inTimelineOrder(MEMBERS.slice(0, count), javaHashCode, count + 1)
  t.strictSame(order(3), ['m2', 'm0', 'm1'])
  t.strictSame(order(4), ['m2', 'm0', 'm1', 'm3'])
  t.strictSame(order(6), ['m5', 'm0', 'm2', 'm4', 'm1', 'm3'])
  t.strictSame(order(7), ['m5', 'm0', 'm2', 'm4', 'm1', 'm6', 'm3'])
})

t.test('tables keep their peak capacity', async (t) => {
  const left = MEMBERS.filter((member) => member !== 'm3')
  t.strictSame(inTimelineOrder(left, javaHashCode, 8), ['m5', 'm0', 'm2', 'm4', 'm1', 'm6'])
})

t.test('the most recently requested assignor wins a tie', async (t) => {
  for (const [first, second] of [
    ['uniform', 'range'],
    ['range', 'uniform'],
  ] as const) {
    const group = new ConsumerGroup('group')
    group.putMember({ ...newMember('a'), serverAssignorName: first })
    const b = newMember('b')
    const after = { ...b, serverAssignorName: second }
    t.equal(preferredAssignorAfter(group, b, after), second)
    group.putMember(after)
    t.equal(preferredAssignor(group), 'uniform', 'a group description breaks the tie differently')
  }
})

t.test('no member requests an assignor', async (t) => {
  const group = new ConsumerGroup('group')
  t.equal(preferredAssignor(group), undefined)
  t.equal(preferredAssignorAfter(group, newMember('a'), newMember('a')), undefined)
})

t.test("groups of all types are listed in Kafka's hash table order", async (t) => {
  const groups = new GroupStore()
  for (const groupId of ['grp-1', 'grp-2', 'grp-3']) groups.create(groupId, 0)
  for (const groupId of ['grp-4', 'grp-5', 'grp-6']) groups.persistedConsumer(groupId)
  const order = () => groups.listed().map(({ groupId }) => groupId)
  t.strictSame(order(), ['grp-2', 'grp-4', 'grp-1', 'grp-6', 'grp-3', 'grp-5'])
  groups.consumer.delete('grp-4')
  t.strictSame(order(), ['grp-2', 'grp-1', 'grp-6', 'grp-3', 'grp-5'], 'the table keeps its size')
})

t.test("partitions are queried for their groups in Kafka's order", async (t) => {
  const order = partitionsInOrder([...Array(50).keys()])
  t.strictSame(order.slice(0, 8), [13, 46, 9, 42, 21, 17, 30, 26])
})

t.test('hash slots match 64-bit arithmetic for all kinds of hashes', async (t) => {
  const hashes = [0, 1, -1, 65_536, -65_536, 2 ** 31 - 1, -(2 ** 31), 0x9e3779b9 | 0, 123_456_789]
  const slotOf = (hash: number) =>
    BigInt.asUintN(64, BigInt(hash) * 0x9e3779b97f4a7c15n) >> BigInt(64 - 20)
  const inOrder = [...hashes].sort((a, b) => Number(slotOf(a) - slotOf(b)))
  t.strictSame(
    inTimelineOrder(hashes, (hash) => hash, 2 ** 20 * 0.75),
    inOrder,
  )
})
