import { t } from '#tap'
import { PartitionEpochs } from '../../../../../src/coordinator/group/consumer/consumer-group.ts'
import { atEpoch } from '../../../../../src/coordinator/group/modern/current-assignment.ts'
import { seededRandom } from '../../../../../src/env/random.ts'

const TOPICS = ['a', 'b']
const PARTITIONS = [0, 1, 2, 3]

const partitionsOf = (byTopic: Record<string, number[]>) =>
  atEpoch(new Map(Object.entries(byTopic).map(([id, each]) => [id, new Set(each)])), 0)

const member = (memberEpoch: number, assigned: Record<string, number[]>, pending = {}) => ({
  memberEpoch,
  assignedPartitions: partitionsOf(assigned),
  partitionsPendingRevocation: partitionsOf(pending),
})

const table = (epochs: PartitionEpochs) =>
  TOPICS.map((id) => PARTITIONS.map((partition) => epochs.of(id, partition)))

t.test('a partition has the epoch of its owner until it is released', async (t) => {
  const epochs = new PartitionEpochs()
  const whole = member(2, { a: [0, 1] })
  const revoking = member(2, { a: [0] }, { a: [1] })
  epochs.own(whole)
  epochs.replace(whole, revoking)
  t.strictSame(table(epochs)[0], [2, 2, -1, -1])
  epochs.replace(revoking, member(3, { a: [0, 2] }))
  t.strictSame(table(epochs)[0], [3, -1, 3, -1])
})

t.test('a new owner keeps a partition when the previous owner is removed', async (t) => {
  const epochs = new PartitionEpochs()
  const earlier = member(2, { a: [0, 1] })
  epochs.own(earlier)
  epochs.own(member(5, { a: [1] }))
  epochs.release(earlier)
  t.strictSame(table(epochs)[0], [-1, 5, -1, -1])
})

t.test('replace equals release followed by own, even if members overlap', async (t) => {
  const random = seededRandom(848)
  const randomAssignment = () =>
    Object.fromEntries(TOPICS.map((id) => [id, PARTITIONS.filter(() => random.int(3) === 0)]))
  const members = [member(0, {}), member(0, {}), member(0, {})]
  const [replaced, released] = [new PartitionEpochs(), new PartitionEpochs()]
  const tables: [unknown[], unknown[]] = [[], []]
  for (let step = 0; step < 500; step++) {
    const index = random.int(members.length)
    const after = member(random.int(6) - 2, randomAssignment(), randomAssignment())
    replaced.replace(members[index]!, after)
    released.release(members[index]!)
    released.own(after)
    members[index] = after
    tables[0].push(table(replaced))
    tables[1].push(table(released))
  }
  t.strictSame(tables[0], tables[1])
})
