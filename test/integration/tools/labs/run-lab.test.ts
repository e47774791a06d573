import { t } from '#tap'
import { terminalNarrator } from '../../../../src/tools/cli/commands/labs/lab-narrator.ts'
import { plain } from '../../../../src/tools/cli/terminal/paint.ts'
import { answer, bars, claim, rows, table, text } from '../../../../src/tools/labs/finding.ts'
import type { Lab } from '../../../../src/tools/labs/lab.ts'
import { LabFailure, runLab } from '../../../../src/tools/labs/run-lab.ts'

const lab = (holds: boolean): Lab => ({
  name: 'example',
  title: 'An example',
  summary: 'What a lab looks like.',
  introduction: ['Read this first.'],
  settings: [],
  topics: ['greetings'],
  links: [],
  steps: ({ cluster }) => [
    {
      narration: `${'We produce a record. '.repeat(5)}`.trim(),
      consolePage: 'topics/greetings',
      run: async () => {
        await cluster.topic('greetings').produce('hello')
        return [
          rows({ label: 'a', cells: Array(12).fill('a record') }, { label: 'bcd', cells: [] }),
          bars({ label: 'plain', value: 2000 }, { label: 'zstd', value: 500 }),
          table(['NAME', 'COUNT'], [['x', 1]]),
          claim(
            'There is one record.',
            holds === ((await cluster.topic('greetings').count()) === 1),
          ),
        ]
      },
    },
    { narration: 'The end.', run: async () => [text('It is over.')] },
  ],
})

async function narrate(
  example: Lab,
  typed: string[] = [],
): Promise<{ lines: string[]; error: unknown; pauses: number }> {
  const lines: string[] = []
  let pauses = 0
  const enter = async () => {
    pauses++
    return typed.shift() ?? ''
  }
  const narrator = terminalNarrator({ print: (line) => lines.push(line), paint: plain, enter })
  const error = await runLab(example, narrator).catch((error: unknown) => error)
  return { lines, error, pauses }
}

t.test('a lab prints its steps and findings and pauses after each step', async (t) => {
  const { lines, error, pauses } = await narrate(lab(true))
  t.equal(error, undefined)
  t.equal(pauses, 2)
  t.equal(lines[0], 'An example')
  t.ok(lines.includes('  ✓ There is one record.'))
  t.ok(lines.includes('  plain  2,000  ████████████████████████████████████████'))
  t.ok(lines.includes('  zstd     500  ██████████'))
  t.ok(lines.includes('2/2 The end.'))
  t.ok(
    lines.every((line) => line.length <= 80),
    'it fits on any terminal',
  )
})

t.test('a failed claim stops the lab after that step', async (t) => {
  const { lines, error, pauses } = await narrate(lab(false))
  t.type(error, LabFailure)
  t.match((error as Error).message, 'lab example: check failed: There is one record.')
  t.ok(lines.includes('  ✗ There is one record.'))
  t.notOk(lines.includes('2/2 The end.'))
  t.equal(pauses, 0)
})

t.test('a prediction is read before the step, and compared with its answer', async (t) => {
  const step = {
    narration: 'Count.',
    prediction: { question: 'How many?', choices: ['0', '2'] },
    run: async () => [answer(2)],
  }
  const example = { ...lab(true), steps: () => [step, step, step] }
  const { lines } = await narrate(example, ['z', ' B ', '', '0'])
  t.strictSame(
    lines.filter((line) => line.includes('Answer')),
    ['  Answer: 2 (as you predicted)', '  Answer: 2 (you predicted: 0)', '  Answer: 2'],
  )
  t.ok(lines.some((line) => line.endsWith('#/diagram?topics=greetings')))
  t.ok(lines.indexOf(example.summary) > lines.indexOf('  Answer: 2'), 'the summary comes last')
})

t.test("a lab shows the settings that differ from Kafka's defaults", async (t) => {
  const { lines, error } = await narrate({
    ...lab(true),
    cluster: {
      racks: ['east'],
      config: { 'num.partitions': '2', 'offsets.topic.num.partitions': '50' },
    },
    steps: (stage) => [
      {
        narration: 'Create a topic, and stop.',
        run: async () => {
          await stage.createTopic('a', [[0]], {
            'segment.ms': 5000,
            'min.cleanable.dirty.ratio': '0.50',
          })
          await stage.cluster.brokers[0]!.stop()
          return []
        },
      },
    ],
  })
  t.equal(error, undefined)
  const base = lines.findIndex((line) => line.startsWith('Base settings'))
  t.strictSame(
    lines.slice(0, base).filter((line) => line.includes('(Kafka:')),
    [
      '  brokers: num.partitions=2 (Kafka: 1)',
      '  broker 0: broker.rack=east (Kafka: none)',
      '  topic a: segment.ms=5000 (Kafka: 604800000)',
    ],
  )
  t.ok(lines.includes('  brokers: group.initial.rebalance.delay.ms=0 (Kafka: 3000)', base))
  t.notMatch(lines.join(), /offsets\.topic\.num|listeners/)
})
