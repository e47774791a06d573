import { parse } from 'yaml'
import { t } from '#tap'
import { type BrokerOptions, type RunningBroker, startBroker } from '../../../../src/index.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { commandLine } from '../../../support/command-line.ts'
import { diagnoseLater } from '../../../support/problems.ts'
import { until } from '../../../support/until.ts'

async function send(
  { schemaRegistry }: RunningBroker,
  path: string,
  type?: string,
): Promise<number> {
  const headers = { 'user-agent': 'shop/1.0', 'content-type': 'application/json' }
  const post = type && { method: 'POST', body: JSON.stringify({ schema: `"${type}"` }) }
  const response = await fetch(`${schemaRegistry!.url}${path}`, { headers, ...post })
  await response.text()
  return response.status
}

t.test('failed requests are problems with their id or subject, until they succeed', async (t) => {
  await using broker = await startBroker({ schemaRegistry: true })
  t.equal(await send(broker, '/schemas/ids/1'), 404)
  const missing = await diagnoseLater(broker)
  assertMatch(t, missing.problems, [
    {
      id: 'missing-schema:client:shop',
      findings: [{ text: /for schema id 1 failed with HTTP 404/ }],
    },
  ])
  assertMatch(t, missing.recentFailures, [{ resource: 'schema id 1', error: 'HTTP 404' }])
  t.strictSame(missing.hints, [], 'the bootstrap address is not suspected')
  await send(broker, '/subjects/users/versions', 'int')
  await send(broker, '/schemas/ids/1')
  t.equal(await send(broker, '/subjects/users/versions', 'string'), 409)
  await send(broker, '/subjects/users/versions/latest')
  await send(broker, '/subjects/other/versions', 'long')
  assertMatch(t, (await diagnoseLater(broker)).problems, [
    { rule: 'rejected-schema', findings: [{ text: /for subject users failed with HTTP 409/ }] },
  ])
  await send(broker, '/subjects/users/versions', 'long')
  t.strictSame((await diagnoseLater(broker)).problems, [])
})

t.test('the lookups of correct clients and of commands are no problems', async (t) => {
  await using broker = await startBroker({ schemaRegistry: true })
  for (const path of ['/config/users', '/subjects/new/versions', '/associations'])
    t.equal(await send(broker, path), 404)
  t.equal(await send(broker, '/subjects/users', 'int'), 404)
  t.strictSame((await diagnoseLater(broker)).problems, [], 'the client has time to register')
  assertMatch(t, (await diagnoseLater(broker, 3000)).problems, [{ rule: 'missing-schema' }])
  await send(broker, '/subjects/users/versions', 'int')
  const show = [
    'schemas',
    'show',
    'typo',
    '--schema-registry',
    broker.schemaRegistry!.url,
    '-b',
    broker.bootstrapServers,
  ]
  await t.rejects(commandLine(t).run(show), /typo/)
  assertMatch(t, await diagnoseLater(broker, 3000), { problems: [], recentFailures: [] })
})

t.test("samsa's finished commands are not listed among the clients", async (t) => {
  await using broker = await startBroker({ seed: { topics: { orders: {} } } })
  const { run } = commandLine(t)
  await run(['produce', 'orders', 'x', '-b', broker.bootstrapServers])
  await until(
    async () => (await diagnoseLater(broker)).activity.length === 0,
    'an empty list',
    5000,
  )
  assertMatch(t, (await diagnoseLater(broker)).hints, [
    { text: /^No client except the samsa command/ },
  ])
})

t.test('doctor waits for the reaction to a lookup that has just failed', async (t) => {
  await using broker = await startBroker({ schemaRegistry: true, controlPort: 0 })
  const doctor = () => commandLine(t).run(['doctor', '--control', broker.controlUrl!])
  await send(broker, '/subjects/users', 'int')
  const healthy = doctor()
  await send(broker, '/subjects/users/versions', 'int')
  t.strictSame((await healthy).problems, [])
  t.equal(await send(broker, '/subjects/users', 'long'), 404)
  assertMatch(t, (await doctor()).problems, [
    { rule: 'missing-schema', findings: [{ text: /error code 40403/ }] },
  ])
})

t.test('a denied request names its user, and the ACL in the remedy allows it', async (t) => {
  const register = async (acls: NonNullable<BrokerOptions['acls']>) => {
    await using broker = await startBroker({ schemaRegistry: true, acls })
    await send(broker, '/subjects/users/versions', 'int')
    return (await diagnoseLater(broker)).problems
  }
  const problems = await register([])
  assertMatch(t, problems, [
    {
      id: 'not-authorized:client:shop',
      findings: [{ text: /User:ANONYMOUS is denied WRITE on topic _schemas/ }],
    },
  ])
  t.strictSame(await register(parse(problems[0]!.remedy.match(/(?<=`)- [^`]+/)![0])), [])
})

t.test('a successful registry request leaves the hint about the bootstrap address', async (t) => {
  await using broker = await startBroker({ schemaRegistry: true })
  await fetch(`${broker.schemaRegistry!.url}/subjects`)
  assertMatch(t, (await diagnoseLater(broker)).hints, [{ text: /has sent a Kafka request/ }])
})
