// A journal whose JSON is much larger than the buffers between the broker and its reader.
import { t } from '#tap'
import { runCommand } from '../../../../../src/tools/cli/run.ts'
import { metadataBody } from '../../../../support/broker-fixture.ts'
import { ControlFixture } from '../../../../support/harness/control/control-fixture.ts'
import type { Teardown } from '../../../../support/teardown.ts'

const ENTRIES = 200

/** Each entry has about 150 KB as JSON. */
async function startWithLargeJournal(t: Teardown) {
  const control = await ControlFixture.start(t, {
    seed: { topics: { wide: { partitions: 1000 } } },
  })
  const client = control.fixture.client('shop \u009b €')
  for (let i = 0; i < ENTRIES; i++) await client.request('Metadata', 9, metadataBody(['wide']))
  const print = (write: (text: string | Uint8Array) => Promise<void>) =>
    runCommand('journal', ['--json', '--control', control.url.href], {}, undefined, { write })
  return { control, client, print }
}

t.test('journal --json converts each entry when its reader needs it', async (t) => {
  const { control, client, print } = await startWithLargeJournal(t)
  const expected = (await control.request('GET', '/journal')).text
  t.equal(JSON.stringify(JSON.parse(expected)), expected)
  const last = control.broker.journal.entries().at(-1)!
  const { request } = last
  let isLastConverted = false
  Object.defineProperty(last, 'request', {
    get: () => {
      isLastConverted = true
      return request
    },
  })
  const pieces: string[] = []
  await print(async (text) => {
    if (pieces.push(String(text)) > 1) return
    for (let i = 0; i < ENTRIES; i++) await client.request('ApiVersions', 0, {})
    t.notOk(isLastConverted, 'the broker serves its clients, and waits for the reader')
    control.broker.journal.clear()
  })
  t.ok(isLastConverted)
  t.ok(pieces.every(({ length }) => length < expected.length / 10))
  const isSame = pieces.join('') === `${expected.replaceAll('\u009b', '\\u009b')}\n`
  t.ok(isSame, 'the output has the entries at its start, without control characters')
})

t.test('a response that ends early is an error', async (t) => {
  const { control, print } = await startWithLargeJournal(t)
  Object.defineProperty(control.broker.journal.entries()[ENTRIES / 2], 'request', {
    get: () => {
      throw new Error('planted')
    },
  })
  await t.rejects(
    print(async () => {}),
    { message: /closed the connection before the end of its response$/ },
  )
  control.broker.journal.clear()
})

t.test('a reader can disconnect, and a timeout omits only large bodies', async (t) => {
  const { control, client, print } = await startWithLargeJournal(t)
  await t.rejects(
    print(() => Promise.reject(new Error('closed pipe'))),
    { message: 'closed pipe' },
  )
  await client.request('Metadata', 9, metadataBody([]))
  const wait = { api: 'Metadata', clientId: 'other', timeoutMs: 1 }
  const { saw } = (await control.request('POST', '/wait/request', wait)).body.error
  t.equal(saw.at(-2).response, null)
  t.strictSame(saw.at(-1).response.topics, [])
})

t.test('journal --json reports evicted entries, and not those beyond --num', async (t) => {
  const control = await ControlFixture.start(t, { journal: { maxEntries: 3 } })
  const client = control.fixture.client('shop')
  for (let i = 0; i < 5; i++) await client.request('ApiVersions', 0, {})
  const run = async (...options: string[]) => {
    const notices: string[] = []
    const notify = (notice: string) => notices.push(notice)
    const args = ['--json', '--control', control.url.href, ...options]
    const [line] = await runCommand('journal', args, {}, undefined, { notify })
    return [JSON.parse(line!).entries.length, notices]
  }
  t.strictSame(await run(), [3, ['the journal is full and has evicted older entries']])
  t.strictSame(await run('--num', '2'), [2, []])
})
