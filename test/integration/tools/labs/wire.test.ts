import { t } from '#tap'
import { runCommand } from '../../../../src/tools/cli/run.ts'
import { Stage } from '../../../../src/tools/labs/stage.ts'
import { annotate, fieldsOf, request } from '../../../../src/tools/labs/wire/frame.ts'
import { sendBytes } from '../../../../src/tools/labs/wire/send.ts'

const produce = (acks: number) =>
  request('Produce', 9, {
    acks,
    timeoutMs: 30_000,
    topicData: [{ name: 'orders', partitionData: [{ index: 0, records: [{ value: 'tea' }] }] }],
  })

t.test('raw bytes have one of four outcomes', async (t) => {
  const stage = await Stage.open()
  t.teardown(() => stage.close())
  await stage.createTopic('orders')
  const cases = [
    [produce(1), 'responded'],
    [produce(0), 'silent'],
    [produce(1).subarray(0, 30), 'waiting'],
    [Buffer.alloc(0), 'waiting'],
    [Buffer.alloc(4), 'closed'],
    [Buffer.alloc(4, 0xff), 'closed'],
  ] as const
  const results = await Promise.all(cases.map(([bytes]) => sendBytes(stage, bytes)))
  t.strictSame(
    results.map(({ outcome }) => outcome),
    cases.map(([, outcome]) => outcome),
  )
})

t.test('the fields of a truncated or altered frame show the bytes at their offsets', async (t) => {
  const frame = produce(1)
  const variants = [...frame.keys()].flatMap((at) => [
    frame.subarray(0, at),
    Buffer.from(frame).fill(0xff, at, at + 1),
  ])
  const wrong = variants.filter((bytes) => {
    const { offset, hex } = fieldsOf(annotate(bytes)).at(-1)!
    return hex.replaceAll(' ', '') !== bytes.toString('hex', offset)
  })
  t.strictSame(wrong, [])
})

t.test('the terminal shows annotated bytes and the named mistake', async (t) => {
  const lines: string[] = []
  await runCommand('lab', ['compact-types', '--no-wait'], {}, (line) => lines.push(line))
  t.ok(lines.includes('   19  07 6f 72 64 65 72 73     topics[0].name = orders'))
  t.match(
    lines.join(' ').replace(/ +/g, ' '),
    /closed the connection\. Diagnosis: .* Compact length without plus one/,
  )
  t.strictSame(
    lines.filter(({ length }) => length > 80),
    [],
  )
})
