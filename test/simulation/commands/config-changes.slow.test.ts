// A broker applies a config change after the controller has responded. All times are virtual.
import { t } from '#tap'
import { CommandCluster } from './cluster.ts'
import { samsa } from './command-process.ts'

const LAG_MS = 500

/** Runs a command while DescribeConfigs still returns the response from before it. */
async function withLaggingBroker(cluster: CommandCluster, resource: string, line: string) {
  let earlier: unknown
  let untilMs = 0
  cluster.hooks.add((api, _, proceed) => {
    if (api !== 'DescribeConfigs') return undefined
    if (cluster.world.passedMs < untilMs) return earlier as ReturnType<typeof proceed>
    return Promise.resolve(proceed()).then((response) => {
      earlier = response
      return response
    })
  })
  await samsa(cluster, `configs ${resource}`.split(' '))
  untilMs = cluster.world.passedMs + LAG_MS
  const { stdout, stderr } = await samsa(cluster, line.split(' '))
  cluster.hooks.clear()
  return { stdout, stderr, isPrompt: cluster.world.passedMs < untilMs + LAG_MS }
}

t.test('a command prints the configs after its change, without waiting longer', (t) =>
  CommandCluster.run(1, async (cluster) => {
    await samsa(cluster, ['topics', 'create', 't'])
    for (const [resource, line, stdout] of [
      ['broker 1', 'configs set broker 1 log.retention.ms=7001', /7001/],
      ['broker 1', 'configs set broker 1 log.retention.ms=7002', /7002/],
      ['broker 1', 'configs set broker 1 log.cleaner.min.cleanable.ratio=0.250', /0\.25/],
      ['broker 1', 'configs unset broker 1 log.retention.ms', /^(?!.*7002)/s],
      ['topic t', 'configs set topic t preallocate=TRUE', /preallocate/],
      ['topic t', 'topics alter t --set retention.ms=7003 --json', /7003/],
    ] as const) {
      const result = await withLaggingBroker(cluster, resource, line)
      t.match(result, { stdout, stderr: '', isPrompt: true }, line)
    }
  }),
)
