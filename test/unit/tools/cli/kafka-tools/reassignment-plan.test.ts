import { t } from '#tap'
import { parsePlan, proposePlan } from '../../../../../src/tools/cli/kafka-tools/reassign/plan.ts'

const current = Array.from({ length: 12 }, (_, partition) => ({
  topic: 'a',
  partition,
  replicas: [7, 8],
}))

t.test('a proposal balances leaders and replicas, and separates racks', async (t) => {
  for (const racks of [
    [null, null, null, null],
    ['x', 'x', 'y', 'y'],
  ]) {
    const lists = proposePlan(current, new Map(racks.entries())).map(({ replicas }) => replicas)
    for (const id of racks.keys()) {
      t.equal(lists.filter(([leader]) => leader === id).length, 3)
      t.equal(lists.filter((list) => list.includes(id)).length, 6)
    }
    t.ok(lists.every(([a, b]) => (racks[a!] ?? a) !== (racks[b!] ?? b)))
  }
  t.throws(() => proposePlan(current, new Map([[1, null]])), /a-0 has 2 replicas/)
})

t.test('a plan that selects a log directory is rejected', async (t) => {
  const withDirectories = (...paths: string[]) =>
    parsePlan(JSON.stringify({ partitions: [{ ...current[0], log_dirs: paths }] }))
  t.equal(withDirectories('any', 'any').length, 1)
  t.throws(() => withDirectories('any', '/data'), /not supported/)
  t.throws(() => withDirectories('any'), /differ in length/)
})
