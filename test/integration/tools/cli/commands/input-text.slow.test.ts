// The text that `samsa produce` and `samsa import` read.
import { appendFileSync, truncateSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { gzipSync } from 'node:zlib'
import * as fc from 'fast-check'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import type { CommandHost } from '../../../../../src/tools/cli/context/command.ts'
import { type ClientInvocation, parseCommandLine } from '../../../../../src/tools/cli/program.ts'
import { processHost, runToExit } from '../../../../../src/tools/cli/run.ts'
import { temporaryDirectory } from '../../../../support/teardown.ts'
import { until } from '../../../../support/until.ts'

const BOM = '\ufeff'
const broker = await startBroker()
t.teardown(() => broker.close())
const directory = temporaryDirectory(t)
let names = 0
const newTopic = (): string => `t${names++}`

const ENCODINGS: Readonly<Record<string, (text: string) => Buffer>> = {
  'UTF-8': (text) => Buffer.from(text),
  'UTF-8 with a mark': (text) => Buffer.from(BOM + text),
  'UTF-16LE': (text) => Buffer.from(BOM + text, 'utf16le'),
  'UTF-16BE': (text) => Buffer.from(BOM + text, 'utf16le').swap16(),
}

function fileWith(content: string | Buffer): string {
  const path = join(directory, `file-${names++}`)
  writeFileSync(path, content)
  return path
}

async function* chunksOf(bytes: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
}

async function samsa(args: readonly string[], host: Partial<CommandHost> = {}) {
  const result = { stdout: '', stderr: '' }
  const invocation = await parseCommandLine([...args, '-b', broker.bootstrapServers])
  const exitCode = await runToExit(invocation as ClientInvocation, {
    ...processHost(),
    isTerminal: false,
    onStopSignal: () => {},
    write: async (data) => {
      result.stdout += data
    },
    printStderr: (line) => {
      result.stderr += `${line}\n`
    },
    ...host,
  })
  return { ...result, exitCode }
}

async function stored(topic: string): Promise<unknown[][]> {
  const lines = (await samsa(['export', topic])).stdout.split('\n').slice(0, -1)
  return lines.map((line) => JSON.parse(line)).map(({ key, value }) => [key, value])
}

t.test('produce and import store the same records for every encoding and line end', async (t) => {
  const rows = [
    ['a', 'café'],
    ['b', '\u{1f600}\u010a'],
    ['a', `x${BOM}`],
  ]
  for (const [name, encode] of Object.entries(ENCODINGS)) {
    for (const end of ['\n', '\r\n', '\r']) {
      const file = fileWith(encode([...rows.map((row) => row.join(':')), '', ' ', ''].join(end)))
      const [produced, imported] = [newTopic(), newTopic()]
      const result = await samsa(['produce', produced, '--file', file, '-K', ':'])
      t.match(result, { exitCode: 0, stderr: '', stdout: /produced 3 records/ })
      await samsa(['import', imported, file, '--key-separator', ':'])
      t.strictSame([await stored(produced), await stored(imported)], [rows, rows], name)
    }
  }
})

/** Returns the values that produce stores for an input on stdin. */
async function produced(bytes: Buffer, chunkSize: number, ...options: string[]) {
  const topic = newTopic()
  const input = () => chunksOf(bytes, chunkSize)
  const { exitCode, stderr } = await samsa(['produce', topic, ...options], { input })
  const records = broker.topics().includes(topic) ? await broker.topic(topic).records() : []
  return { exitCode, stderr, values: records.map(({ valueBytes }) => valueBytes) }
}

t.test('produce decodes stdin, wherever its chunks end', async (t) => {
  const lines = ['café', '\u{1f600}', '{', 'x']
  const values = lines.map((line) => Buffer.from(line))
  for (const [name, encode] of Object.entries(ENCODINGS)) {
    for (const size of [2, 3, 7]) {
      const bytes = encode(lines.join(`\r\n${BOM}`))
      for (const input of [bytes, gzipSync(bytes)])
        t.strictSame(await produced(input, size), { exitCode: 0, stderr: '', values }, name)
    }
  }
})

t.test('--raw stores any bytes', async (t) => {
  const byte = fc.constantFrom(0, 0x61, 0x7b, 0x22, 0x1f, 0x8b, 0xef, 0xbb, 0xbf, 0xfe, 0xff)
  const line = fc.array(byte, { minLength: 1 }).map((bytes) => Buffer.from(bytes))
  const starts = ['efbbbf61', 'fffe6100', '1f8b08', '61006200'].map((hex) =>
    Buffer.from(hex, 'hex'),
  )
  for (const first of [...starts, ...(await fc.sample(line, { seed: 1, numRuns: 5 }))]) {
    const values = [first, ...(await fc.sample(line, { seed: first.length, numRuns: 20 }))]
    const bytes = Buffer.concat(values.flatMap((value) => [value, Buffer.from('\n')]))
    t.strictSame(await produced(bytes, 50, '--raw'), { exitCode: 0, stderr: '', values })
  }
})

t.test('produce writes a line before the next one arrives', async (t) => {
  const topic = newTopic()
  await broker.createTopic(topic)
  const input = async function* () {
    for (const [i, line] of ['plain', '{"a":1}', '{"a":', '[1]'].entries()) {
      yield Buffer.from(`${line}\n`)
      // Only a line that may open a document waits.
      if (i !== 2) await broker.waitForMessages(topic, i + 1)
    }
  }
  t.match(await samsa(['produce', topic], { input }), { exitCode: 0, stdout: /produced 4/ })
})

t.test('a document is refused in any chunk, and the error counts the written lines', async (t) => {
  for (const size of [1, 5, 100]) {
    const { exitCode, stderr, values } = await produced(Buffer.from('a\nb\n{\n\n"a": 1\n}\n'), size)
    t.match({ exitCode, stderr }, { exitCode: 1, stderr: /line 3 starts a JSON document/ })
    t.match(stderr, new RegExp(`run: samsa import \\w+ - --bootstrap ${broker.bootstrapServers}\n`))
    t.strictSame(values.map(String), size === 100 ? [] : ['a', 'b'])
    if (values.length > 0) t.match(stderr, /several lines; lines 1 to 2 were produced/)
  }
})

t.test('produce reports arguments and files that it cannot store as given', async (t) => {
  const { stderr } = await samsa(['produce', newTopic(), 'x', '-k', '\ufffd', '-H', 'h=\ufffd'])
  t.match(stderr, /warning: U\+FFFD in --key and --header.*with --raw/)
  t.match(await samsa(['produce', 't', '--file', directory]), { exitCode: 1, stderr: /directory/ })
})

t.test('an isolation.level without effect is reported', async (t) => {
  const topic = newTopic()
  const config = ['--command-config', fileWith('isolation.level=read_uncommitted')]
  t.equal((await samsa(['produce', topic, 'a', ...config])).stderr, '')
  t.equal((await samsa(['export', topic, '--uncommitted', ...config])).stderr, '')
  for (const command of [['export'], ['records'], ['consume', '--exit']]) {
    const { stderr } = await samsa([...command, topic, ...config])
    t.match(stderr, /warning: isolation.level .* add --uncommitted/)
  }
})

t.test('Ctrl-C reports the produced lines while stdin is open', async (t) => {
  const topic = newTopic()
  const listeners: ((exitCode: number) => void)[] = []
  let isWaiting = false
  const running = samsa(['produce', topic, '-K', ':'], {
    onStopSignal: (listener) => void listeners.push(listener),
    input: async function* () {
      yield Buffer.from('a:1\n\nb:2\nc:')
      isWaiting = true
      await new Promise(() => {})
    },
  })
  await until(() => isWaiting, 'the second read')
  // The command reads ahead, so the second read can precede the first write.
  await broker.waitForMessages(topic, 2)
  for (const listener of listeners) listener(130)
  const { exitCode, stderr } = await running
  t.equal(exitCode, 130)
  const token = /2 of the records were written.*--resume (\S+)/s.exec(stderr)![1]!
  for (const other of ['a:7\n\nb:2\nc:3\n', 'b:2\n\na:1\nc:3\n', 'a:1\n']) {
    const input = () => chunksOf(Buffer.from(other), 2)
    const refused = await samsa(['produce', topic, '-K', ':', '--resume', token], { input })
    t.match(refused, { exitCode: 1, stderr: /belongs to another input/ })
  }
  const changed = { input: () => chunksOf(Buffer.from('a:7\n\nb:2\n'), 100) }
  const resume = (text: string) => samsa(['produce', topic, '-K', ':', '--resume', text], changed)
  const unchecked = /anyway.*--resume (\S+)/.exec((await resume(token)).stderr)![1]!
  t.equal((await resume(unchecked)).exitCode, 0)
  const input = () => chunksOf(Buffer.from('a:1\n\nb:2\nc:3\n'), 100)
  await samsa(['produce', topic, '-K', ':', '--resume', token], { input })
  t.strictSame((await stored(topic)).join(' '), 'a,1 b,2 c,3')
})

t.test('an import writes only the content that it has checked', async (t) => {
  const row = `{"text":"${'x'.repeat(988)}"}\n`
  const importWhile = async (change: (file: string) => void, ...flags: string[]) => {
    const [topic, file] = [newTopic(), fileWith(row.repeat(600))]
    // Each step adds a listener, and the topic is created between the check and the write.
    let isChanged = false
    const onStopSignal = (): void => {
      if (isChanged || !broker.topics().includes(topic)) return
      isChanged = true
      change(file)
    }
    const result = await samsa(['import', topic, file, ...flags], { onStopSignal })
    t.ok(isChanged)
    return { ...result, count: (await stored(topic)).length }
  }
  const truncate = (file: string) => truncateSync(file, 400 * row.length)
  t.match(await importWhile(truncate), { exitCode: 0, count: 600 })
  // A replay reads the file again.
  const replay = '--rate=1000000'
  const truncated = await importWhile(truncate, replay)
  t.match(truncated, { exitCode: 1, stderr: /the file has changed/ })
  t.match(truncated.stderr, new RegExp(`${truncated.count} of 600 records were written`))
  const rewritten = await importWhile(
    (file) => writeFileSync(file, row.replace('x', 'y').repeat(600)),
    replay,
  )
  t.match(rewritten, { exitCode: 1, count: 0 })
  t.match(await importWhile((file) => appendFileSync(file, 'invalid\n'), replay), {
    exitCode: 0,
    count: 600,
  })
})

t.test('an export that has ended early is not imported', async (t) => {
  const source = newTopic()
  await broker.createTopic(source, { partitions: 2 })
  for (const partition of ['0', '1'])
    await samsa(['produce', source, 'é', '{"a":1}', '-p', partition])
  const writes: string[] = []
  await samsa(['export', source], { write: async (data) => void writes.push(`${data}`) })
  const whole = Buffer.from(writes.join(''))
  const written = writes.map((_, i) => Buffer.byteLength(writes.slice(0, i + 1).join('')))
  const ends = [...written, 20, whole.indexOf('\n') + 2, whole.indexOf('\n') + 15, whole.length - 9]
  for (const end of ends.filter((each) => each < whole.length)) {
    const { exitCode, stderr } = await samsa(['import', 'never', fileWith(whole.subarray(0, end))])
    t.match({ exitCode, stderr }, { exitCode: 1, stderr: /incomplete/ }, `${end} bytes`)
    t.notMatch(stderr, /--format lines/)
  }
  const withinCharacter = fileWith(whole.subarray(0, whole.indexOf('é') + 1))
  t.match(await samsa(['import', 'never', withinCharacter]), { exitCode: 1, stderr: /valid UTF-8/ })
  t.match(await samsa(['import', 'never', withinCharacter, '--encoding', 'windows-1252']), {
    exitCode: 1,
    stderr: /incomplete/,
  })
  const trimmed = await samsa(['import', newTopic(), fileWith(whole.subarray(0, -1))])
  t.match(trimmed, { exitCode: 0, stdout: /imported 4/ })
  t.notMatch(trimmed.stderr, /warning/)
})

t.test('an export that fails before its first record is not empty', async (t) => {
  const source = newTopic()
  await samsa(['produce', source, 'a'])
  await broker.faults.error('Fetch', 'TOPIC_AUTHORIZATION_FAILED', { times: 1 }).ready
  const { stdout } = await samsa(['export', source])
  t.match(await samsa(['import', 'never', fileWith(stdout)]), { exitCode: 1, stderr: /incomplete/ })
})

t.test('the advice for a document with one element per line loads its elements', async (t) => {
  for (const [count, padding] of [
    [3, 10],
    [400, 300],
    [3, 70_000],
  ] as const) {
    const elements = Array.from({ length: count }, (_, id) => ({ id, text: 'x'.repeat(padding) }))
    const lines = elements.map((each) => JSON.stringify(each)).join(',\n')
    const [topic, file] = [newTopic(), fileWith(`{"type":"List","features":[${lines}],"bbox":[1]}`)]
    const { stderr } = await samsa(['import', topic, file])
    t.match(stderr, /--array-field features/)
    t.notMatch(stderr, /--format lines/)
    await samsa(['import', topic, file, '--array-field', 'features'])
    t.strictSame(
      (await stored(topic)).map(([, value]) => value),
      elements,
    )
  }
})
