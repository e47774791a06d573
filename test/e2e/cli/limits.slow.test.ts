// @timeout 600

// Sends large and expanding input to a broker with a 512 MB heap, while a client keeps producing to a validated
// topic. docs/reference/limits.md states the limits. Each test prints the client's longest wait.
import { setTimeout as delay } from 'node:timers/promises'
import { deflateRawSync, gzipSync } from 'node:zlib'
import { BinaryWriter } from '@bufbuild/protobuf/wire'
import { type Test, t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { buildBatch, CompressionType } from '../../../src/protocol/records/index.ts'
import type { ProduceResponse } from '../../../src/protocol/schema/produce.ts'
import { framed } from '../../../src/tools/schema-registry/decoding/framing.ts'
import { skipOnWindows } from '../../support/platform.ts'
import { request, Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const MIB = 2 ** 20
const PRODUCE_INTERVAL_MS = 10
const args = [
  ...['start', '--memory', '--port', '0', '--control-port', '0', '--schema-registry=0'],
  ...['--set', 'samsa.schema.validation.payload.enable=true'],
]
const broker = new Samsa(t, temporaryDirectory(t), args, {}, [
  process.execPath,
  '--max-old-space-size=512',
])
const { port } = await broker.ready()
const printed = (pattern: RegExp) => until(() => pattern.exec(broker.stdout)?.[1], `${pattern}`)
const control = await printed(/its console is at (\S+)\/console/)
const registry = await printed(/its schema registry is at (\S+)/)
const api = `${control}/console/api`

/** Returns the status and the start of the response. */
async function call(
  url: string,
  body?: object | string,
  type = 'application/json',
): Promise<string> {
  const text = typeof body === 'object' ? JSON.stringify(body) : body
  const post = { method: 'POST', headers: { 'content-type': type }, body: text ?? null }
  const response = await fetch(url, body === undefined ? {} : post)
  return `${response.status} ${(await response.text()).slice(0, 1000)}`
}

const batchOf = (values: readonly Buffer[]): Buffer =>
  buildBatch({
    records: values.map((value) => ({ value })),
    timestamp: Date.now(),
    compression: CompressionType.GZIP,
  })

async function produce(name: string, records: Buffer) {
  const topicData = [{ name, partitionData: [{ index: 0, records }] }]
  const response = await request(port, ApiKey.Produce, 9, {
    acks: -1,
    timeoutMs: 30_000,
    topicData,
  })
  return (response as ProduceResponse).responses[0]!.partitionResponses[0]!
}

/** Creates a validated topic, and returns a function that produces JSON texts to it. */
async function validatedTopic(name: string, schema: object) {
  await call(`${control}/topics`, {
    name,
    configs: { 'confluent.value.schema.validation': 'true' },
  })
  const version = { schemaType: 'JSON', schema: JSON.stringify(schema) }
  const { id } = JSON.parse(
    (await call(`${registry}/subjects/${name}-value/versions`, version)).slice(4),
  )
  return (...texts: string[]) =>
    produce(name, batchOf(texts.map((text) => framed(id, Buffer.from(text)))))
}

async function filledTopic(name: string, values: readonly Buffer[], batches = 1): Promise<void> {
  await call(`${control}/topics`, { name })
  const batch = batchOf(values)
  for (let i = 0; i < batches; i++) await produce(name, batch)
}

const produceSteadily = await validatedTopic('steady', { type: 'integer' })
await produceSteadily('1')
await call(`${api}/topics`, { name: 't' })

/** Runs a test while the client produces. @param run receives a getter for the number of acknowledgements */
function besideClient(name: string, run: (t: Test, served: () => number) => Promise<void>): void {
  t.test(name, async (t) => {
    let [isDone, served, longestMs] = [false, 0, 0]
    const client = async (): Promise<void> => {
      for (; !isDone; served++) {
        await delay(PRODUCE_INTERVAL_MS)
        const startMs = performance.now()
        const { errorCode } = await produceSteadily('1')
        if (errorCode !== ErrorCode.NONE) throw new Error(`the client received error ${errorCode}`)
        longestMs = Math.max(longestMs, performance.now() - startMs)
      }
    }
    const work = run(t, () => served).finally(() => {
      isDone = true
    })
    await Promise.all([work, client()])
    t.comment(`${served} records, longest wait: ${Math.round(longestMs)} ms`)
  })
}

const ITEM = '{"id":1,"status":"ok","tags":["a"],"pos":{"x":1}},'
const WORDS = `${'word '.repeat(210)}!`
const objects = (count: number): string => `[${'{},'.repeat(count)}{}]`
/** Compresses a text with a repeated middle part, as several gzip members. */
const gzipped = (start: string, part: string, count: number, end = ''): Buffer =>
  Buffer.concat([gzipSync(start), ...Array(count).fill(gzipSync(part)), gzipSync(end)])
const largeDocument = (megabytes: number): Buffer =>
  gzipped('{"items":[', ITEM.repeat(20_000), megabytes, '{"id":2}]}')
const preview = (name: string, file: Buffer, options = {}) =>
  call(`${api}/topics/t/import-file`, {
    name,
    base64: file.toString('base64'),
    dryRun: true,
    options,
  })

function avroFile(schema: string, row: Buffer): Buffer {
  const long = (value: number) => new BinaryWriter().sint32(value).finish()
  const sized = (data: string | Buffer) => [long(data.length), Buffer.from(data)]
  const sync = Buffer.alloc(16)
  const metadata = ['avro.schema', schema, 'avro.codec', 'deflate'].flatMap(sized)
  const header = [Buffer.from('Obj\x01'), long(2), ...metadata, long(0), sync]
  return Buffer.concat([...header, long(1), ...sized(deflateRawSync(row)), sync])
}

besideClient('a large document is refused, with its array as the alternative', async (t) => {
  for (const megabytes of [10, 50, 100]) {
    const file = largeDocument(megabytes)
    t.match(await preview('items.json.gz', file), /one JSON document.*"arrayField":"items"/)
    t.match(
      await preview('items.json.gz', file, { rows: 'events' }),
      /exceeds (the limit|16777216 characters).*samsa import.*"arrayField":"items"/,
    )
  }
})

besideClient('the array of a large document is streamed', async (t, served) => {
  t.match(
    await preview('items.json.gz', largeDocument(20), { arrayField: 'items' }),
    /^200 {"count":400001,/,
  )
  t.ok(served() > 3, 'the client is served meanwhile')
})

const FILES: readonly (readonly [name: string, create: () => Buffer, expected: RegExp])[] = [
  [
    'rows.jsonl.gz',
    () => gzipped('', '{"a":1}\n'.repeat(MIB / 8), 300),
    /^400 .*256 MiB.*samsa import/,
  ],
  ['line.txt.gz', () => gzipped('', 'a'.repeat(MIB), 100), /^400 .*characters.*samsa import/],
  ['spaces.txt.gz', () => gzipped('a', ' '.repeat(MIB), 100), /^400 .*characters.*samsa import/],
  ['digits.csv.gz', () => gzipped('a,b\n1,', '1'.repeat(MIB), 100), /^400 .*samsa import/],
  ['cells.csv.gz', () => gzipped('', 'a,'.repeat(MIB / 2), 100), /^400 .*cells.*samsa import/],
  [
    'element.json.gz',
    () => gzipped('[[', '{},'.repeat(300_000), 4, '{}]]'),
    /^400 .*values.*samsa import/,
  ],
  ['nested.json.gz', () => gzipped('', '['.repeat(MIB), 100), /^400 .*samsa import/],
  [
    'names.csv.gz',
    () => gzipped(`id,${'n'.repeat(100_000)}\n`, '1,2\n'.repeat(100_000), 1),
    /^400 .*256 MiB.*samsa import/,
  ],
  ['block.avro', () => avroFile('"int"', Buffer.alloc(40 * MIB)), /^400 .*32 MiB.*samsa import/],
]
for (const [name, create, expected] of FILES) {
  besideClient(`the console refuses ${name}`, async (t) => {
    t.match(await preview(name, create()), expected)
  })
}

besideClient('bodies with millions of values are refused', async (t) => {
  const body = `{"records":${objects(5_000_000)}}`
  for (const url of [
    `${api}/requests`,
    `${api}/topics/t/records`,
    `${control}/faults`,
    `${control}/topics/t/records`,
  ]) {
    t.match(await call(url, body), /^413 .*JSON values/)
  }
  t.match(await call(`${control}/seed`, body), /^400 .*may not fit in the heap/)
  t.match(await call(`${control}/seed?topic=t`, body, 'application/jsonl'), /^400 .*values/)
  t.match(await call(`${api}/topics/t/import`, { lines: body, firstLine: 1 }), /^400 .*values/)
  t.match(await call(`${api}/schemas/steady-value/serialize`, { json: body }), /^400 .*heap/)
  t.match(await call(`${registry}/subjects/s/versions`, objects(600_000)), /^4/)
})

besideClient('many ordinary records are accepted', async (t) => {
  const records = Array(50_000).fill({ key: 'k', value: { id: 1, status: 'ok' } })
  const lines = `${JSON.stringify(records[0])}\n`.repeat(records.length)
  t.match(await call(`${api}/topics/t/records`, { records }), /^200/)
  t.match(await call(`${api}/topics/t/import`, { lines, firstLine: 1 }), /^200 {"count":50000,/)
  t.match(await call(`${control}/topics/t/records`, { records }), /^200/)
  t.match(await call(`${control}/seed`, { topics: { t: { records } } }), /^200/)
})

besideClient('an uploaded seed has the limits of the console', async (t) => {
  const { id } = JSON.parse((await call(`${control}/seed-uploads`, {})).slice(4))
  // This name makes the document a row.
  const path = 'items.jsonl.gz'
  await call(`${control}/seed-uploads/${id}/files`, {
    path,
    base64: largeDocument(50).toString('base64'),
  })
  t.match(
    await call(`${control}/seed-uploads/${id}/apply`, { path }),
    /^400 .*exceeds 16777216 characters.*arrayField/,
  )
})

besideClient('the aliases of a YAML seed cannot exhaust the heap', async (t) => {
  const levels = [1, 2, 3, 4].map((n) => `a${n}: &a${n} [${`*a${n - 1},`.repeat(100)}]`)
  const yaml = [`a0: &a0 ${objects(100)}`, ...levels].join('\n')
  t.match(await call(`${control}/seed`, yaml, 'application/yaml'), /^400 .*aliases expand/)
})

besideClient('a large YAML seed is parsed while the client is served', async (t, served) => {
  const records = '      - { key: 007, value: True }\n'.repeat(10_000)
  const yaml = `topics:\n  from-yaml:\n    records:\n${records}`
  const before = served()
  t.match(
    await call(`${control}/seed`, `${yaml}topics:`, 'application/yaml'),
    /^400 .*line 10004: duplicate key/,
  )
  t.ok(served() - before > 5)
  t.match(await call(`${control}/seed`, yaml, 'application/yaml'), /^200/)
  t.match(await call(`${control}/topics/from-yaml/records?max=1`), /"key":"007".*"value":"True"/)
})

const OLDEST = { at: { edge: 'oldest' }, direction: 'after' }

besideClient('reading a topic counts decompressed bytes', async (t) => {
  await filledTopic('packed', Array(10).fill(Buffer.alloc(MIB, 'a')), 60)
  const topic = `${api}/topics/packed`
  t.match(await call(`${topic}/export`, { at: OLDEST.at }), /^200/)
  t.match(
    await call(`${topic}/messages`, { at: { edge: 'newest' }, direction: 'before' }),
    /^200 {"rows":\[{/,
  )
  t.match(await call(`${control}/topics/packed/records`), /^409 .*in parts/)
  t.match(await call(`${control}/wait/messages`, { topic: 'packed', count: 1 }), /^409 .*in parts/)
  t.match(await call(`${control}/topics/packed/records?max=45`), /^200/)
  await filledTopic('framed', Array(20).fill(framed(1, Buffer.alloc(MIB, 'a'))))
  t.match(await call(`${control}/topics/framed/records`), /^200/)
  await filledTopic('binary', Array(33).fill(Buffer.alloc(2 * MIB)))
  t.match(await call(`${api}/topics/binary/messages`, OLDEST), /^409 .*64 MiB.*samsa records/)
  t.match(await call(`${control}/topics/binary/records?max=20`), /^409 .*in parts/)
})

besideClient('a filter has limits', async (t) => {
  await filledTopic('dense', [Buffer.from(objects(5_000_000))])
  const search = (condition: object) =>
    call(`${api}/topics/dense/messages`, { ...OLDEST, conditions: [condition] })
  t.match(await search({ place: 'json', name: '$[0]', operator: 'exists' }), /^400 .*samsa records/)
  t.match(
    await search({ place: 'value', operator: 'matches', text: 'a{1000}'.repeat(1000) }),
    /^400 .*limit/,
  )
  t.match(await search({ place: 'value', operator: 'contains', text: '{}]' }), /^200 {"rows":\[{/)
})

besideClient('a selector with nested repetition does not backtrack', async (t) => {
  const fault = {
    kind: 'error',
    api: 'Produce',
    topic: 't',
    error: 'INVALID_RECORD',
    value: '/^(\\w+\\s?)*$/i',
  }
  t.match(await call(`${control}/faults`, fault), /^200/)
  t.equal((await produce('t', batchOf([Buffer.from(WORDS)]))).errorCode, ErrorCode.NONE)
  t.equal(
    (await produce('t', batchOf([Buffer.from('two words')]))).errorCode,
    ErrorCode.INVALID_RECORD,
  )
})

besideClient('pasted bytes, captures and schemas have limits', async (t) => {
  t.match(await call(`${api}/bytes`, { text: '00 '.repeat(5 * MIB) }), /^413 .*samsa decode/)
  t.match(
    await call(`${api}/bytes`, { text: '00000000  00 00\n*\n03000000' }),
    /^413 .*samsa decode/,
  )
  const pcap = Buffer.alloc(24 + 8 * MIB)
  pcap.write('d4c3b2a1020004000000000000000000ffff000001000000', 'hex')
  t.match(
    await call(`${api}/exchanges/open`, { base64: pcap.toString('base64') }),
    /^200 .*"exchanges":0/,
  )
  const register = (schema: string) =>
    call(`${api}/schemas/s/register`, { schemaType: 'JSON', schema, references: '' })
  t.match(await register(objects(MIB)), /^400 .*2 MiB/)
  t.match(
    await register(`{"default":${'['.repeat(100)}${objects(100_000)}${']'.repeat(100)}}`),
    /^200/,
  )
  t.match(await call(`${api}/schemas/s/1`), /^200/)
})

besideClient('a validation that times out is an invalid record', async (t, served) => {
  const linear = await validatedTopic('linear', { pattern: '^(\\w+\\s?)*$' })
  t.match((await linear(`"${WORDS}"`)).errorMessage, /must match the pattern/)
  const slow = await validatedTopic('slow', { pattern: '^(?=w)(\\w+\\s?)*$' })
  const before = served()
  const { errorCode, recordErrors } = await slow('"word"', `"${WORDS}"`)
  t.equal(errorCode, ErrorCode.INVALID_RECORD)
  t.match(recordErrors[0], {
    batchIndex: 1,
    batchIndexErrorMessage: /could not be checked.*timed out/,
  })
  t.ok(served() > before + 3, 'another validated topic is served meanwhile')
  t.equal((await slow('"word"')).errorCode, ErrorCode.NONE)
})

besideClient('only the heap limits the size of a validated JSON record', async (t) => {
  const arrays = await validatedTopic('arrays', {
    items: { anyOf: [{ type: 'null' }, { type: 'integer' }] },
  })
  t.equal((await arrays(`[${'1,'.repeat(700_000)}1]`)).errorCode, ErrorCode.NONE)
  t.match(await arrays(objects(10_000_000)), {
    errorCode: ErrorCode.INVALID_RECORD,
    errorMessage: /heap/,
  })
})

besideClient('a list can have more records than a call can have arguments', async (t) => {
  const records = Array(150_000).fill({ value: 'a' })
  t.match(
    await call(`${control}/topics/long-list/records`, { records }),
    /^200 {"produced":150000}/,
  )
})

besideClient('a record that expands in an export does not exhaust the heap', async (t) => {
  const exported = async (topic: string, value: Buffer): Promise<string> => {
    await filledTopic(topic, [value])
    return call(`${api}/topics/${topic}/export`, { at: { edge: 'oldest' } })
  }
  t.match(await exported('escaped', Buffer.alloc(63 * MIB, 1)), /^413 .*escaped-0.*samsa export/)
  t.match(await exported('parsed', Buffer.from(objects(10 * MIB))), /^200 /)
})

t.test('a pause does not time out a validation', skipOnWindows('it needs SIGSTOP'), async (t) => {
  // The first alternative backtracks, so that the broker spends most of its time in validation.
  const produceSlowly = await validatedTopic('paused', { pattern: '^(?:(?=a)(a+)+b|a+)$' })
  const errorCodes: number[] = []
  let hasResumed = false
  const producer = async (): Promise<void> => {
    while (!hasResumed) errorCodes.push((await produceSlowly(`"${'a'.repeat(23)}"`)).errorCode)
  }
  const pause = async (): Promise<void> => {
    await until(() => errorCodes.length > 1, 'the first records')
    await delay(PRODUCE_INTERVAL_MS)
    process.kill(broker.pid, 'SIGSTOP')
    // Longer than the time limit of a small batch.
    await delay(5500)
    process.kill(broker.pid, 'SIGCONT')
    hasResumed = true
  }
  await Promise.all([producer(), pause()])
  t.same([...new Set(errorCodes)], [ErrorCode.NONE])
})
