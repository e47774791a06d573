import { join } from 'node:path'
import { expectWarning, type Test, t } from '#tap'
import { type RunningBroker, startBroker, startCluster } from '../../../../../src/index.ts'
import type { ApiName } from '../../../../../src/protocol/api-keys.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { commandLine } from '../../../../support/command-line.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'

type Caps = Readonly<Partial<Record<ApiName, number>>>
const ABSENT = -1

/** The limits of Redpanda before 25.3, beyond those of Kafka 2.8. */
const REDPANDA: Caps = {
  Produce: 7,
  Fetch: 11,
  ListOffsets: 4,
  Metadata: 8,
  DescribeCluster: ABSENT,
  DescribeQuorum: ABSENT,
}

/** Azure Event Hubs has about the versions of Kafka 1.0. */
const EVENT_HUBS: Caps = {
  ...REDPANDA,
  Fetch: 6,
  ListOffsets: 2,
  Metadata: 5,
  OffsetCommit: 3,
  OffsetFetch: 3,
  FindCoordinator: 1,
  JoinGroup: 2,
  Heartbeat: 1,
  LeaveGroup: 1,
  SyncGroup: 1,
  DescribeGroups: 1,
  ListGroups: 1,
  CreateTopics: 2,
  DeleteTopics: 1,
  InitProducerId: 1,
  OffsetForLeaderEpoch: ABSENT,
  DescribeConfigs: 2,
  IncrementalAlterConfigs: ABSENT,
  ListPartitionReassignments: ABSENT,
  DescribeLogDirs: ABSENT,
}

function commandsOn(t: Test, { bootstrapServers }: Pick<RunningBroker, 'bootstrapServers'>) {
  const { environment } = commandLine(t)
  return async (line: string): Promise<string> => {
    const [name, ...args] = line.split(' ')
    return (await runCommand(name!, [...args, '-b', bootstrapServers], environment)).join('\n')
  }
}

const SYSTEMS = { 'Kafka 2.8': {}, Redpanda: REDPANDA, 'Event Hubs': EVENT_HUBS }
for (const [system, caps] of Object.entries(SYSTEMS)) {
  t.test(`the commands work with the API versions of ${system}`, async (t) => {
    await using broker = await startBroker({ asVersion: '2.8' })
    for (const [api, max] of Object.entries(caps)) {
      const range = max === ABSENT ? { min: 99, max: 99 } : { max }
      broker.faults.add({ kind: 'capVersions', api: api as ApiName, ...range })
    }
    const run = commandsOn(t, broker)
    const directory = join(temporaryDirectory(t), 'clone')
    const end = 'OffsetForLeaderEpoch' in caps ? '-' : '2'
    const expectations: [string, RegExp][] = [
      ['topics create orders -p 1 -r 1', /orders|PARTITION/],
      ['produce orders a b', /0/],
      ['topics', /orders +1 +2/],
      ['topics describe orders', new RegExp(`0 +2 +2 +${end} `)],
      ['consume orders --group billing --from earliest -n 1', /a/],
      ['groups', /billing/],
      ['groups describe billing', /classic, Empty/],
      ['groups offsets billing', /orders +0 +1/],
      [`clone ${directory} --groups billing`, /orders +1 +1/],
      ['groups reset billing --to earliest', /orders +0/],
      ['records orders --from 1h', /b/],
      ['configs topic orders --all', /retention.ms/],
      ['cluster info', /^cluster \S+: 1 broker/],
      ['brokers', /yes/],
      ['doctor', /No problems/],
      ['groups delete billing', /billing/],
      ['topics delete orders', /deleted/],
    ]
    for (const [line, expected] of expectations) t.match(await run(line), expected, line)
    const handshakes = broker.journal.entries().filter(({ api }) => api === 'ApiVersions')
    t.ok(
      handshakes.every(({ version }) => version <= 3),
      'Event Hubs closes the connection at version 4',
    )
  })
}

t.test("a broker's configs are changed on that broker", async (t) => {
  expectWarning(t, /^samsa does not act on: log\.cleaner\.threads$/)
  await using cluster = await startCluster({ brokers: 3 })
  const run = commandsOn(t, cluster)
  for (const id of [0, 1, 2])
    t.match(await run(`configs set broker ${id} log.cleaner.threads=2`), /log.cleaner.threads +2/)
})

t.test('a request that a broker rejects as NOT_CONTROLLER goes to the controller', async (t) => {
  await using broker = await startBroker()
  const run = commandsOn(t, broker)
  for (const [api, line] of [
    ['CreateTopics', 'topics create orders'],
    ['CreatePartitions', 'topics alter orders --partitions 2'],
    ['DeleteTopics', 'topics delete orders'],
  ] as const) {
    broker.faults.add({ kind: 'error', api, error: 'NOT_CONTROLLER', times: 2 })
    await t.resolves(run(line), line)
  }
  t.strictSame(broker.topics(), [])
})
