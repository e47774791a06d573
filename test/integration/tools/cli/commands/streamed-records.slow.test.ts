// The commands move records as bytes. The results must be those of decoded records.
import assert from 'node:assert/strict'
import { PassThrough } from 'node:stream'
import * as fc from 'fast-check'
import { t } from '#tap'
import { startBroker } from '../../../../../src/index.ts'
import type { ProduceRequest } from '../../../../../src/protocol/schema/produce.ts'
import type { CommandHost } from '../../../../../src/tools/cli/context/command.ts'
import { type ClientInvocation, parseCommandLine } from '../../../../../src/tools/cli/program.ts'
import { processHost, runToExit } from '../../../../../src/tools/cli/run.ts'
import { partitionForKey } from '../../../../../src/tools/cluster-client/partitioner.ts'

const broker = await startBroker({
  schemaRegistry: true,
  seed: { schemas: { text: { versions: [{ schema: '"string"' }] } } },
})
t.teardown(() => broker.close())
let names = 0

async function newTopic(partitions = 1): Promise<string> {
  const name = `t${names++}`
  await broker.createTopic(name, { partitions })
  return name
}

async function samsa(args: readonly string[], host: Partial<CommandHost> = {}) {
  const result = { stdout: '', stderr: '' }
  const invocation = await parseCommandLine([...args, '-b', broker.bootstrapServers])
  const exitCode = await runToExit(invocation as ClientInvocation, {
    ...processHost(),
    isTerminal: false,
    onStopSignal: () => {},
    write: async (data) => {
      result.stdout += Buffer.from(data).toString('latin1')
    },
    printStderr: (line) => {
      result.stderr += `${line}\n`
    },
    ...host,
  })
  return { ...result, exitCode }
}

function piped(text: string | Buffer, size = Number.POSITIVE_INFINITY) {
  const bytes = Buffer.from(text)
  return {
    input: async function* () {
      for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size)
    },
  }
}

const printed = async (topic: string, format: string): Promise<string[]> =>
  (await samsa(['consume', topic, '--exit', '-f', `${format}\n`])).stdout.split('\n').slice(0, -1)

const tokenOf = ({ stderr }: { stderr: string }): string => /--resume (\S+)/.exec(stderr)![1]!

const text = fc.oneof(
  fc.string(),
  fc.string({ unit: 'binary' }),
  fc.json({ maxDepth: 2 }),
  fc.constantFrom(
    '',
    '\x7f',
    '\u202e',
    '{"base64":"AA=="}',
    '{"a": "é"}',
    '{"a":1.0}',
    '"\\'.repeat(200),
  ),
)
const bytes = fc.option(fc.oneof(text, fc.uint8Array()).map((each) => Buffer.from(each)))
const record = fc.record({
  key: bytes,
  value: bytes,
  headers: fc.array(
    fc.tuple(fc.string({ unit: 'grapheme' }), bytes).map(([name, value]) => ({ name, value })),
    { maxLength: 2 },
  ),
})

t.test(
  'a record is printed, exported and resent in the same way, whether it is decoded or not',
  async (t) => {
    const [topic, copy, imported] = [await newTopic(), await newTopic(), await newTopic()]
    const records = [{ value: 'plain' }, ...(await fc.sample(record, { seed: 1, numRuns: 5000 }))]
    await broker.topic(topic).produce(...records)
    const format = ['-f', '%t %p %o %T %K %k %S %R %s %h %%\n']
    // With --last, every record is decoded.
    const last = ['--last', String(records.length)]
    for (const args of [
      ['consume', topic, '--exit', '--json'],
      ['consume', topic, '--exit', ...format],
      ['consume', topic, '--exit', '--raw', ...format],
      ['records', topic, '--json'],
      ['export', topic],
    ]) {
      const { stdout } = await samsa(args)
      assert.equal(stdout, (await samsa([...args, ...last])).stdout, args.join(' '))
      t.ok(stdout.length > records.length, args.join(' '))
    }
    const { stdout } = await samsa(['export', topic])
    await samsa(['resend', topic, '--to', copy])
    await samsa(['import', imported, '-'], piped(Buffer.from(stdout, 'latin1')))
    const contents = async (name: string) =>
      (await broker.topic(name).records()).map(({ keyBytes, valueBytes, headers }) => [
        keyBytes,
        valueBytes,
        headers,
      ])
    assert.deepEqual(await contents(copy), await contents(topic))
    assert.deepEqual(await contents(imported), await contents(topic))
  },
)

t.test('a limit and a commit count only the printed records', async (t) => {
  const topic = await newTopic()
  const values = Array.from({ length: 5000 }, (_, i) => String(i))
  await samsa(['produce', topic], piped(values.join('\n')))
  const linesOf = (from: number, to: number) => `${values.slice(from, to).join('\n')}\n`
  t.equal((await samsa(['consume', topic, '--num', '2500'])).stdout, linesOf(0, 2500))
  const asGroup = ['consume', topic, '--group', topic, '--from', 'earliest', '--num']
  t.equal((await samsa([...asGroup, '1500'])).stdout, linesOf(0, 1500))
  let writes = 0
  let accepted = ''
  const write: CommandHost['write'] = async (data) => {
    if (data.length > 0 && ++writes > 1) throw new Error('the disk is full')
    accepted += data
  }
  t.match(await samsa([...asGroup, '1500'], { write }), { exitCode: 1 })
  t.equal(accepted + (await samsa([...asGroup, '600'])).stdout, linesOf(1500, 3100))
})

t.test("a line's partition does not depend on how the input arrives", async (t) => {
  const lines = Array.from({ length: 20 }, (_, i) => `v${i}`)
  for (const size of [1, 7, 1000]) {
    const topic = await newTopic(3)
    await samsa(['produce', topic], piped(lines.join('\r\n'), size))
    t.strictSame(
      (await printed(topic, '%s %p')).sort(),
      lines.map((line, i) => `${line} ${i % 3}`).sort(),
    )
  }
})

t.test('produce resumes within a window, and compares only the written lines', async (t) => {
  const topic = await newTopic(4)
  const lines = Array.from({ length: 40 }, (_, i) => `k${i}:v${i}`)
  const produce = (input: readonly string[], ...flags: string[]) =>
    samsa(
      ['produce', topic, '-K', ':', ...flags],
      piped(input.join('\n'), flags.length > 0 ? 50 : undefined),
    )
  const produceWithout = async (partitions: number[], ...flags: string[]) => {
    const faults = partitions.map((partition) =>
      broker.faults.error('Produce', 'POLICY_VIOLATION', { topic, partition }),
    )
    await Promise.all(faults.map(({ ready }) => ready))
    const token = tokenOf(await produce(lines, ...flags))
    await Promise.all(faults.map((fault) => fault.stop()))
    return token
  }
  const token = await produceWithout([3], '--resume', await produceWithout([1, 3]))
  const edited = (partition: number) => {
    const index = lines.findIndex((_, i) => partitionForKey(Buffer.from(`k${i}`), 4) === partition)
    return lines.with(index, `k${index}:edited`)
  }
  t.match(await produce(edited(1), '--resume', token), { exitCode: 1, stderr: /have changed/ })
  t.match(await produce(edited(3), '--resume', token), { exitCode: 0 })
  t.strictSame((await printed(topic, '%k:%s')).sort(), edited(3).sort())
  await samsa(['topics', 'alter', topic, '--partitions', '5'])
  t.match(await produce(lines, '--resume', token), { exitCode: 1, stderr: /is outdated/ })
  const unmarked = token.replace(/^p\d+::/, '')
  t.match(await produce(lines, '--resume', unmarked), { exitCode: 1, stderr: /with 4 partitions/ })
})

t.test('produce compares the lines of the windows that a token skips', async (t) => {
  const topic = await newTopic()
  const input = async function* () {
    yield Buffer.from('a\r\nb\n')
    await broker.waitForMessages(topic, 2)
    await broker.faults.error('Produce', 'POLICY_VIOLATION', { topic, times: 1 }).ready
    yield Buffer.from('c\n')
  }
  const resume = ['produce', topic, '--resume', tokenOf(await samsa(['produce', topic], { input }))]
  t.match(await samsa(resume, piped('b\na\nc\n')), { exitCode: 1, stderr: /have changed/ })
  await samsa(resume, piped('a\nb\nc\n', 3))
  t.strictSame(await printed(topic, '%s'), ['a', 'b', 'c'])
})

t.test('the advice after an invalid line writes each line once', async (t) => {
  const topic = await newTopic()
  const input = piped(Buffer.from('first line\nb\nK\xf6ln\nd\n', 'latin1'), 13)
  const failed = await samsa(['produce', topic], input)
  t.match(failed.stderr, /line 3 is not valid UTF-8.*lines 1 to 2 were produced/)
  await samsa(['produce', topic, '--raw', '--resume', tokenOf(failed)], input)
  t.strictSame(await printed(topic, '%s'), ['first line', 'b', 'K\xf6ln', 'd'])
})

t.test('no line of a chunk with an invalid line is written', async (t) => {
  const topic = await newTopic()
  const result = await samsa(['produce', topic, '-K', ':'], piped('a:1\nb:2\nc:3\nbad\n', 8))
  t.match(result.stderr, /line 4: the key separator ":" is missing; lines 1 to 2 were produced/)
  t.strictSame(await printed(topic, '%k'), ['a', 'b'])
})

t.test('a schema applies to the keys and values that are text', async (t) => {
  const topic = await newTopic()
  const args = [
    'produce',
    topic,
    '--raw',
    '-K',
    ':',
    '--null-marker',
    '-',
    '--key-subject',
    'text',
    '--value-subject',
    'text',
  ]
  const invalid = await samsa(args, piped(Buffer.from('\n"a":-\n"b":"\xff"\n', 'latin1')))
  t.match(invalid.stderr, /line 3: the text is not valid UTF-8; nothing was produced/)
  await samsa(args, piped('"a":-\n-:"b"\n'))
  t.strictSame(await printed(topic, '%k %s'), ['"a" ', ' "b"'])
})

t.test('log lines are no JSON document', async (t) => {
  const lines = '[2026-01-01 10:00] INFO config: {\n[2026-01-01 10:01] INFO done\n'
  t.match(await samsa(['produce', await newTopic()], piped(lines)), { stdout: /produced 2/ })
})

t.test('a failed write closes an input that is still open', async (t) => {
  const topic = await newTopic()
  await broker.faults.error('Produce', 'POLICY_VIOLATION', { topic, times: 1 }).ready
  const stdin = new PassThrough()
  stdin.write('a\n')
  t.match(await samsa(['produce', topic], { input: () => stdin }), { exitCode: 1 })
  t.ok(stdin.destroyed)
})

t.test(
  'an import and a resend keep the order of more records than they hold in memory',
  async (t) => {
    const [topic, copy] = [await newTopic(2), await newTopic(2)]
    const count = 230_000
    const rows = Array.from({ length: count }, (_, id) => `{"id":${id},"user":"${id % 7}"}`)
    await samsa(['import', topic, '-', '--key-field', 'user'], piped(rows.join('\n')))
    await broker.faults.error('Produce', 'POLICY_VIOLATION', { topic: copy, onCall: 5, times: 1 })
      .ready
    const token = tokenOf(await samsa(['resend', topic, '--to', copy]))
    t.match(await samsa(['resend', topic, '--to', copy, '--resume', token]), { exitCode: 0 })
    const expected = [0, 1].flatMap((partition) =>
      rows.flatMap((row, id) => {
        const key = String(id % 7)
        return partitionForKey(Buffer.from(key), 2) === partition
          ? `${partition} ${key} ${row}`
          : []
      }),
    )
    for (const name of [topic, copy])
      t.ok((await printed(name, '%p %k %s')).join() === expected.join(), name)
  },
)

t.test('generate sends one request, unless it has many records', async (t) => {
  const topic = await newTopic(150)
  const after = broker.journal.entries().at(-1)!.number
  await samsa(['generate', topic, '--template', '{"id":"{{string.uuid}}"}', '--num', '3000'])
  t.equal(await broker.topic(topic).count(), 3000)
  t.equal(broker.journal.entries({ api: 'Produce', after }).length, 1)
})

t.test('the partitions of a large input advance together', async (t) => {
  const input = piped(Array.from({ length: 27_000 }, (_, id) => `{"id":${id}}\n`).join(''))
  for (const args of [['produce'], ['import', '-']]) {
    const topic = await newTopic(3)
    const after = broker.journal.entries().at(-1)!.number
    await samsa([args[0]!, topic, ...args.slice(1)], input)
    const order = broker.journal
      .entries({ api: 'Produce', after })
      .map(({ request }) => (request as ProduceRequest).topicData[0]!.partitionData)
      .map((batches) => batches.map(({ index }) => index).join(''))
    t.strictSame(order, Array(10).fill('012'), args[0]!)
  }
})

t.test('produce resumes after the user has deleted a line that is too large', async (t) => {
  const topic = await newTopic(8)
  const lines = Array.from({ length: 20_000 }, (_, i) => `k${i}:v${i}`)
  const args = ['produce', topic, '-K', ':']
  const failed = await samsa(args, piped(lines.with(9000, `k:${'x'.repeat(1_200_000)}`).join('\n')))
  const rest = lines.toSpliced(9000, 1)
  t.match(await samsa([...args, '--resume', tokenOf(failed)], piped(rest.join('\n'), 5000)), {
    exitCode: 0,
  })
  t.ok((await printed(topic, '%k:%s')).sort().join() === rest.sort().join())
})
