import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import {
  type Assign,
  cooperativeSticky,
  range,
  roundRobin,
  sticky,
} from '../../../../src/tools/labs/client/assignors.ts'
import { Batches } from '../../../../src/tools/labs/client/batches.ts'

const lines = (file: string) =>
  readFileSync(`test/golden/${file}`, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))

const ASSIGNORS: Record<string, Assign> = {
  range,
  roundrobin: roundRobin,
  sticky,
  'cooperative-sticky': cooperativeSticky,
}

t.test('the assignors match those of the Java consumer', async (t) => {
  const mismatches = lines('client-assignments.jsonl').flatMap((golden, at) => {
    const assign = ASSIGNORS[golden.assignor]!
    const assigned = assign(
      new Map(Object.entries(golden.topics)),
      new Map(Object.entries(golden.owned)),
    )
    const sorted = (all: readonly (readonly [string, readonly string[]])[]) =>
      JSON.stringify(
        all.map(([member, partitionNames]) => [member, [...partitionNames].sort()]).sort(),
      )
    const [found, wanted] = [sorted([...assigned]), sorted(Object.entries(golden.assigned))]
    return found === wanted ? [] : [`line ${at + 1} ${golden.assignor}: ${found}, not ${wanted}`]
  })
  t.strictSame(mismatches.slice(0, 3), [])
})

t.test('the sticky partitioner switches partitions when the Java producer does', async (t) => {
  for (const { batchSize, valueSize, runs } of lines('sticky-runs.jsonl')) {
    const batches = new Batches({ partitionCount: 1000, batchSize, random: seededRandom(794) })
    const partitions = Array.from({ length: 5 * Math.max(...runs) }, () =>
      batches.add({ value: Buffer.alloc(valueSize) }),
    )
    const ends = partitions.flatMap((each, at) => (each === partitions[at + 1] ? [] : at + 1))
    // The Java producer switches earlier when a partial batch was sent along with another one.
    const longest = Math.max(...runs)
    t.strictSame(
      ends,
      [1, 2, 3, 4, 5].map((n) => n * longest),
      `batches of ${batchSize} bytes, values of ${valueSize}`,
    )
  }
})
