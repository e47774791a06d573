// The requests of a command must not grow faster than its job.
import { t } from '#tap'
import { DEFAULT_MAX_IN_FLIGHT } from '../../../../../src/client/socket-transport.ts'
import type { RunningBroker, Seed } from '../../../../../src/index.ts'
import type { MetadataRequest } from '../../../../../src/protocol/schema/metadata.ts'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { startKafka } from '../../../../support/client/kafka-fixture.ts'

const named = <T>(prefix: string, count: number, value: T): Record<string, T> =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`${prefix}${i}`, value]))

const withGroups = (count: number): Seed => ({
  topics: { read: { records: [{ value: 'a' }, { value: 'b' }] }, other: {} },
  groups: named('g', count, { offsets: { read: 1 } }),
})

const countOf = ({ journal }: RunningBroker, api: 'FindCoordinator' | 'DescribeGroups'): number =>
  journal.entries({ api }).length

t.test('groups stays within the requests that a connection allows', async (t) => {
  const count = 2 * DEFAULT_MAX_IN_FLIGHT
  const { broker, kafka } = await startKafka(t, { seed: withGroups(count) })
  const { brokers } = kafka
  const coordinator = brokers.coordinator.bind(brokers)
  let [inFlight, most] = [0, 0]
  brokers.coordinator = (...route) => ({
    send: (...request) => {
      most = Math.max(most, ++inFlight)
      return coordinator(...route)
        .send(...request)
        .finally(() => inFlight--)
    },
  })
  t.equal((await kafka.groups()).groups.length, count)
  t.ok(most < DEFAULT_MAX_IN_FLIGHT, `${most} requests in flight`)
  t.equal(countOf(broker, 'FindCoordinator'), count, 'no lookup is repeated')
})

t.test('groups --lag describes each group once, and only its own topics', async (t) => {
  const { broker } = await startKafka(t, { seed: withGroups(3) })
  const lines = await runCommand('groups', ['--lag', '--bootstrap', broker.bootstrapServers], {})
  t.match(lines.join('\n'), /^g2 +classic +Empty +0 +1$/m)
  t.equal(countOf(broker, 'DescribeGroups'), 3)
  const requests = broker.journal.entries({ api: 'Metadata' }).map(({ request }) => request)
  t.strictSame(
    (requests as MetadataRequest[]).filter(({ topics }) => topics === null),
    [],
  )
})
