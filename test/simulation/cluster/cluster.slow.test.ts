import { appendFileSync, writeFileSync } from 'node:fs'
import { t } from '#tap'
import { addCounts, COUNTER_NAMES, canOccur } from './counters.ts'
import { FAULT_KINDS } from './nemesis.ts'
import { FIRST_CAREFUL_SEED } from './operator/careful-simulation.ts'
import { FIRST_OPERATOR_SEED } from './operator/operator-simulation.ts'
import { FIRST_BUSY_SEED, FIRST_FAST_SEED, scenarioOf, type WorkloadName } from './scenario.ts'
import { simulateCluster } from './simulation.ts'

/** The seeds that CI runs. They do not overlap with those of the soak test. */
const SEEDS = [1_000_008, 1_000_002, 1_000_005, 1_000_017, 1_000_027, 1_000_032, 1_000_040]
const BUSY_SEEDS = [0, 1, 2, 3].map((index) => FIRST_BUSY_SEED + index)
/** A change of the broker changes every run. If the sample then lacks an event, these seeds extend it. */
const SPARE_SEEDS = Array.from({ length: 100 }, (_, index) => 1_000_100 + index)
/** Too rare for a small sample. The soak test requires these too. */
const RARE = new Set([
  'I/O errors during startup',
  'exits after I/O errors',
  'replaced disks',
  'returned disks',
  'losses by unclean elections',
])

const chosen = process.env.CLUSTER_SEED
if (chosen) {
  t.test(`seed ${chosen}`, async (t) => {
    const path = process.env.CLUSTER_TRACE
    if (path) writeFileSync(path, '')
    const write = path ? (line: string) => appendFileSync(path, `${line}\n`) : undefined
    t.comment(JSON.stringify(await simulateCluster(Number(chosen), write)))
  })
}

t.test('the sample has every workload, group protocol and file system', async (t) => {
  const scenarios = SEEDS.map(scenarioOf)
  const protocolsOf = (name: WorkloadName) =>
    scenarios.flatMap(({ workloads, groupProtocol }) =>
      workloads.includes(name) ? groupProtocol : [],
    )
  t.equal(new Set(scenarios.flatMap(({ workloads }) => workloads)).size, 5)
  t.equal(new Set(scenarios.map(({ platform }) => platform)).size, 3)
  t.equal(new Set(protocolsOf('pipeline')).size, 2)
  t.equal(new Set(protocolsOf('groups')).size, 2)
})

t.test('clusters keep their invariants under all faults', async (t) => {
  const totals: Record<string, number> = {}
  const run = async (seed: number): Promise<string> => {
    const lines: string[] = []
    const { faults, counters } = await simulateCluster(seed, (line) => lines.push(line))
    addCounts(totals, { ...faults, ...counters })
    return lines.join('\n')
  }
  t.equal(await run(SEEDS[0]!), await run(SEEDS[0]!), 'the same seed produces the same trace')
  for (const seed of [...SEEDS.slice(1), ...BUSY_SEEDS]) await run(seed)
  const missing = () =>
    [...COUNTER_NAMES, ...FAULT_KINDS].filter((name) => !totals[name] && !RARE.has(name))
  for (const seed of SPARE_SEEDS) {
    if (missing().some((name) => canOccur(name, scenarioOf(seed)))) await run(seed)
  }
  t.strictSame(missing(), [], 'the sample includes every fault and event')
})

t.test('the profile fast keeps the invariants while it removes members', async (t) => {
  let removals = 0
  for (let index = 0; index < 2 || (removals === 0 && index < 20); index++) {
    await simulateCluster(FIRST_FAST_SEED + index, (line) => {
      if (line.includes('session of a disconnected member')) removals++
    })
  }
  t.ok(removals > 0)
})

t.test('the records that survive a careless operator are served or set aside', async (t) => {
  const totals: Record<string, number> = {}
  const required = [
    'emptied directories',
    'deleted partitions',
    'copied partitions',
    'records set aside',
    'restores after a deletion',
    'restores after a reassignment',
    'partial restores',
  ]
  const missing = () => required.filter((name) => !totals[name])
  for (let index = 0; index < 6 || (missing().length > 0 && index < 50); index++) {
    const { faults, counters } = await simulateCluster(FIRST_OPERATOR_SEED + index)
    addCounts(totals, { ...faults, ...counters })
  }
  t.strictSame(missing(), [])
})

t.test('a careful operator sees no refused start and no false report of a loss', async (t) => {
  for (let index = 0; index < 6; index++)
    await t.resolves(simulateCluster(FIRST_CAREFUL_SEED + index))
})

t.test('the checker can open a segment while reads fail', (t) => t.resolves(simulateCluster(1824)))

t.test('the checker reads a log that commits and moves in one event', (t) =>
  t.resolves(simulateCluster(2203)),
)

t.test('a late transactional write retries the unacknowledged batch', (t) =>
  t.resolves(simulateCluster(346)),
)

t.test('a client retries a replica whose disk was replaced before any I/O error', (t) =>
  t.resolves(simulateCluster(32)),
)

t.test('the log of a replica that cannot be opened follows its topic config', (t) =>
  t.resolves(simulateCluster(10162)),
)

t.test('a follower may set aside records that compaction removed from its leader', (t) =>
  t.resolves(simulateCluster(10418)),
)

t.test('a former leader truncates before it stops', (t) => t.resolves(simulateCluster(4010067)))

t.test('a follower with a write in flight does not join the ISR of a new leader', (t) =>
  t.resolves(simulateCluster(20463)),
)

t.test('a follower with an empty log finishes replication before it stops', (t) =>
  t.resolves(simulateCluster(4000220)),
)

t.test('a moved compacted log keeps its leader epochs', (t) => t.resolves(simulateCluster(30381)))

t.test('the checker sees an unclean election that a broker applies late', (t) =>
  t.resolves(simulateCluster(771074)),
)

t.test('a delete horizon causes no stray log after compaction is disabled', (t) =>
  t.resolves(simulateCluster(771105)),
)

t.test('a controller that has resigned during a stop logs no stack trace', (t) =>
  t.resolves(simulateCluster(2102061)),
)

t.test('the checker sees the disconnection of a member that only sent a commit', (t) =>
  t.resolves(simulateCluster(2078066)),
)

t.test(
  'a new coordinator does not confirm what it has loaded before that is committed',
  async (t) => {
    for (const seed of [5079131, 5079143]) await t.resolves(simulateCluster(seed))
  },
)

t.test('a copied log that is deleted soon after the start does not lead', (t) =>
  t.resolves(simulateCluster(3_061_095)),
)
