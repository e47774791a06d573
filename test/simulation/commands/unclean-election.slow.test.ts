// @timeout 1800

// The commands while an unclean election discards the records after offset 2.
import { t } from '#tap'
import type { ListOffsetsResponse } from '../../../src/protocol/schema/list-offsets.ts'
import { CommandCluster } from './cluster.ts'
import { CommandProcess, samsa } from './command-process.ts'
import { idOf, ModelTopic } from './model-topic.ts'

/** Writes r0 and r1 to both replicas, and r2 to r5 only to the leader. After `elect`, r6 to r11 replace these. */
async function prepare(cluster: CommandCluster) {
  const configs = {
    'min.insync.replicas': '1',
    'unclean.leader.election.enable': 'true',
    'max.message.bytes': '500',
  }
  const shape = { partitions: 1, replicas: 2, valueBytes: 10, hasKeys: false, configs }
  const topic = new ModelTopic(cluster, 't', shape)
  await topic.create()
  await topic.append(0, 2)
  await samsa(cluster, ['consume', 't', '-e', '-g', 'other'])
  const [leader, follower] = (await cluster.operator.topics(['t']))[0]!.partitions[0]!.replicaNodes
  await cluster.stop(follower!)
  for (let i = 0; i < 2; i++) await topic.append(0, 2)
  const elect = async (newRecords = 6): Promise<void> => {
    cluster.kill(leader!)
    await cluster.startNode(follower!)
    await topic.append(0, newRecords)
    await cluster.startNode(leader!)
  }
  return elect
}

/** Runs the election in place of the n-th request of an API. */
function electAt(cluster: CommandCluster, api: string, n: number, elect: () => Promise<void>) {
  let count = 0
  cluster.hooks.add((each) => {
    if (each !== api || ++count !== n) return undefined
    void cluster.sleep(0).then(elect)
    return new Promise(() => {})
  })
}

const ids = ({ lines }: CommandProcess): string => lines.map(idOf).join(' ')
const NEW = 'r6 r7 r8 r9 r10 r11'

for (const [place, write] of Object.entries({ ahead: 1, behind: 2 })) {
  t.test(`an export reports a truncation ${place}`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const elect = await prepare(cluster)
      let writes = 0
      const delayMs = (): number => {
        if (++writes !== write) return 0
        void elect()
        return 20_000
      }
      const process = new CommandProcess(cluster, ['export', 't'], { delayMs })
      await process.exited
      t.match(process, { exitCode: 1, stderr: /t-0 was truncated/ })
    }),
  )
}

t.test('a log with later epochs than its leader is not truncated', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await (await prepare(cluster))()
    // A controller that is restored from an old copy has the earlier epoch.
    cluster.hooks.add((api, _, proceed) => {
      if (api !== 'ListOffsets') return undefined
      return Promise.resolve(proceed()).then((response) => {
        Object.assign((response as ListOffsetsResponse).topics[0]!.partitions[0]!, {
          leaderEpoch: 0,
        })
        return response
      })
    })
    const { exitCode, stderr, lines } = await samsa(cluster, ['export', 't'])
    t.strictSame([exitCode, stderr, lines.length], [0, '', 8])
  }),
)

for (const [request, before] of [
  [3, 'r0 r1 r2 r3'],
  [5, 'r0 r1 r2 r3 r4 r5'],
] as const) {
  t.test(`following continues at the truncation after ${before}`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      electAt(cluster, 'Fetch', request, await prepare(cluster))
      const process = new CommandProcess(cluster, ['consume', 't'])
      await cluster.sleep(30_000)
      t.equal(ids(process), `${before} ${NEW}`)
      t.match(process.stderr, /truncated.*continuing at offset 2/)
    }),
  )
}

t.test('a group detects a truncation between two runs', (t) =>
  CommandCluster.run(1, async (cluster) => {
    const elect = await prepare(cluster)
    const args = ['consume', 't', '-e', '-g', 'g']
    await samsa(cluster, args)
    await elect()
    const second = await samsa(cluster, args)
    t.equal(ids(second), NEW)
    t.match(second.stderr, /continuing at offset 2 instead of 6/)
  }),
)

for (const line of ['import t - --format lines', 'produce t']) {
  t.test(`${line} reports the acknowledged records that are lost`, (t) =>
    CommandCluster.run(1, async (cluster) => {
      const elect = await prepare(cluster)
      electAt(cluster, 'Produce', 6, () => elect(1))
      const { stderr } = await samsa(cluster, line.split(' '), `${'x'.repeat(300)}\n`.repeat(8))
      t.match(stderr, /has lost the acknowledged records at the offsets \d to \d+ of t-0/)
    }),
  )
}
