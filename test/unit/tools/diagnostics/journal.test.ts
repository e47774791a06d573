import { t } from '#tap'
import { silentLogger } from '../../../../src/env/logger.ts'
import { RequestDispatcher } from '../../../../src/network/dispatcher.ts'
import { CLOSE_CONNECTION, handler } from '../../../../src/network/handler.ts'
import { ApiKey } from '../../../../src/protocol/api-keys.ts'
import { apis } from '../../../../src/protocol/apis.ts'
import { ProduceRequest, ProduceResponse } from '../../../../src/protocol/schema/produce.ts'
import { RequestJournal } from '../../../../src/tools/diagnostics/journal.ts'
import { MAX_FIELD_BYTES } from '../../../../src/tools/diagnostics/journal-message.ts'
import { assertMatch } from '../../../support/assert-match.ts'
import { newPeer } from '../../../support/broker/data-plane-fixture.ts'
import { requestFrame } from '../../../support/network/server-fixture.ts'
import { ManualClock } from '../../../support/storage/storage-fixture.ts'
import { dispatcherWith, frameOf, heartbeat } from '../../network/heartbeat-dispatcher.ts'

function journalWith(options: { maxEntries?: number; maxBytes?: number } = {}) {
  const clock = new ManualClock()
  const journal = new RequestJournal({ clock, ...options })
  const dispatcher = dispatcherWith(journal)
  const sendRequest = (body: object = heartbeat) => dispatcher.dispatch(frameOf(body), newPeer())
  return { clock, journal, sendRequest }
}

t.test('the journal records requests and their outcomes', async (t) => {
  const { journal, sendRequest } = journalWith()
  const events: string[] = []
  const stop = journal.listen(({ number, outcome }) => events.push(`${number} ${outcome}`))
  await sendRequest()
  for (const memberId of ['thrower', 'silent', 'closer'])
    await sendRequest({ ...heartbeat, memberId })
  stop()
  await sendRequest()
  assertMatch(t, journal.entries(), [
    {
      number: 1,
      api: 'Heartbeat',
      version: 3,
      clientId: 'test',
      request: heartbeat,
      response: { errorCode: 0 },
      outcome: 'answered',
      errors: [],
      responseBytes: 10,
      durationMs: 0,
    },
    { number: 2, outcome: 'answered', errors: ['UNKNOWN_MEMBER_ID'] },
    { number: 3, outcome: 'unanswered', response: undefined },
    { number: 4, outcome: 'disconnected' },
    { number: 5 },
  ])
  t.strictSame(events, [
    '1 undefined',
    '1 answered',
    '2 undefined',
    '2 answered',
    '3 undefined',
    '3 unanswered',
    '4 undefined',
    '4 disconnected',
  ])
  t.equal(journal.entries({ error: 'UNKNOWN_MEMBER_ID' }).length, 1)
  t.equal(journal.entries({ after: 3 }).length, 2)
  t.equal(journal.entries({ clientId: '/^te/' }).length, 5)
  t.equal(journal.entries({ api: 'Fetch' }).length, 0)
  t.equal(journal.lastNumber, 5)
  journal.clear()
  t.strictSame(journal.entries(), [])
})

t.test('the journal is bounded by entries and by bytes', async (t) => {
  const numbers = (journal: RequestJournal) => journal.entries().map(({ number }) => number)
  const few = journalWith({ maxEntries: 3 })
  for (let n = 0; n < 20; n++) await few.sendRequest()
  t.strictSame(numbers(few.journal), [18, 19, 20])
  const [{ requestBytes, responseBytes }] = few.journal.entries() as never as [
    { requestBytes: number; responseBytes: number },
  ]
  const small = journalWith({ maxBytes: 2 * (requestBytes + responseBytes) })
  for (let n = 0; n < 9; n++) await small.sendRequest()
  t.strictSame(numbers(small.journal), [8, 9])
  const none = journalWith({ maxEntries: 0 })
  await none.sendRequest()
  t.strictSame(numbers(none.journal), [])
})

t.test('the journal stores no passwords', async (t) => {
  const journal = new RequestJournal({ clock: new ManualClock() })
  const journalRequest = async (apiKey: number, version: number, body: object) => {
    const { request, response } = apis.get(apiKey)!
    const closingHandler = handler(request, response, {
      handle: () => CLOSE_CONNECTION,
      refuse: () => CLOSE_CONNECTION,
    })
    const dispatcher = new RequestDispatcher({
      handlers: [closingHandler],
      logger: silentLogger,
      interceptors: [journal],
    })
    await dispatcher.dispatch(requestFrame(apiKey, version, 1, body).subarray(4), newPeer())
    return journal.entries().at(-1)!.request
  }
  const authBytes = Buffer.from('\0alice\0secret')
  t.strictSame(await journalRequest(ApiKey.SaslAuthenticate, 2, { authBytes }), {
    authBytes: '[hidden]',
  })
  const credential = { name: 'alice', mechanism: 1, iterations: 4096 }
  const secrets = { salt: Buffer.from('salt'), saltedPassword: Buffer.from('secret') }
  const alteration = { deletions: [], upsertions: [{ ...credential, ...secrets }] }
  assertMatch(t, await journalRequest(ApiKey.AlterUserScramCredentials, 0, alteration), {
    upsertions: [{ ...credential, salt: '[hidden]', saltedPassword: '[hidden]' }],
  })
  const config = (name: string, value: string | null) => ({ name, configOperation: 0, value })
  const configs = [
    config('log.cleaner.threads', '2'),
    config('listener.name.secure.ssl.keystore.password', 'secret'),
    config('ssl.keystore.password', null),
    config('plugin.key', 'secret'),
  ]
  const resources = [{ resourceType: 4, resourceName: '1', configs }]
  const altered = await journalRequest(ApiKey.IncrementalAlterConfigs, 1, {
    resources,
    validateOnly: true,
  })
  const [resource] = altered.resources as typeof resources
  t.strictSame(
    resource!.configs.map(({ value }) => value),
    ['2', '[hidden]', null, '[hidden]'],
  )
})

t.test('the journal retains no connection buffers and truncates long byte fields', async (t) => {
  const journal = new RequestJournal({ clock: new ManualClock() })
  const produce = handler(ProduceRequest, ProduceResponse, {
    handle: () => ({ responses: [] }),
    refuse: () => CLOSE_CONNECTION,
  })
  const dispatcher = new RequestDispatcher({
    handlers: [produce],
    logger: silentLogger,
    interceptors: [journal],
  })
  const records = Buffer.alloc(5000, 7)
  const topicData = [{ name: 't', partitionData: [{ index: 0, records }] }]
  const frame = requestFrame(ApiKey.Produce, 9, 1, { acks: 1, timeoutMs: 1, topicData })
  await dispatcher.dispatch(frame.subarray(4), newPeer())
  const { request } = journal.entries()[0]!
  const kept = (request as { topicData: typeof topicData }).topicData[0]!.partitionData[0]!.records
  t.equal(kept.length, MAX_FIELD_BYTES)
  t.ok(kept.every((byte) => byte === 7))
  frame.fill(0)
  t.equal(kept[0], 7)
})
