import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'

const seed = {
  topics: { kv: { configs: { 'cleanup.policy': 'compact' }, records: [{ key: 'a', value: 'b' }] } },
  schemas: { 'ids-value': { versions: [{ schema: '"string"' }] } },
}
const broker = await startBroker({ controlPort: 0, seed })
t.teardown(() => broker.close())

async function request(path: string, body?: object) {
  const init = {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(body),
  }
  const response = await fetch(`${broker.controlUrl}/console/api/${path}`, body && init)
  return (await response.json()) as {
    error?: { message: string }
    base64?: string
    directories?: { logs: { name: string }[] }[]
  }
}

t.test('a bare Kafka error gets its meaning and a remedy', async (t) => {
  const { error } = await request('topics/kv/purge', {})
  t.match(error?.message, /^kv-0: POLICY_VIOLATION\. \w.* cleanup\.policy\.$/)
})

t.test('a filter names the errors that resemble an unknown one', async (t) => {
  const { error } = await request('exchanges?filter=error:NOT_LEADER')
  t.match(error?.message, /did you mean NOT_LEADER_OR_FOLLOWER/)
})

t.test('a soft-deleted version still serializes an edited record', async (t) => {
  await request('schemas/ids-value/delete', { version: 1, permanent: false })
  t.type(
    (await request('schemas/ids-value/serialize', { json: '"a"', version: 1 })).base64,
    'string',
  )
  t.ok((await request('schemas/ids-value/serialize', { json: '"a"' })).error)
})

t.test('the list of logs can be filtered', async (t) => {
  const { directories = [] } = await request('log-files?search=kv')
  t.strictSame(
    directories.flatMap(({ logs }) => logs.map(({ name }) => name)),
    ['kv-0'],
  )
})
