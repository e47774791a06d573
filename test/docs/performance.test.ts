import { readFileSync } from 'node:fs'
import { t } from '#tap'
import {
  checkMarkers,
  PAGE_SECTIONS,
  type PageBenchmark,
  PERFORMANCE_PAGE,
  readSections,
} from '../../bench/support/performance-page.ts'

/** The cells of the performance page that a row of the README repeats. */
interface Source {
  readonly benchmark: PageBenchmark
  readonly row: string
  /** Default: those of the README. */
  readonly columns?: readonly string[]
  /** Converts to the README's unit. */
  readonly divisor?: number
}

const COLUMNS = ['samsa', 'Apache Kafka']
const HEADLINES: Readonly<Record<string, Source>> = {
  'Startup, s': { benchmark: 'start', row: 'start to first Metadata, ms', divisor: 1000 },
  'Memory after the start, MB': { benchmark: 'start', row: 'resident memory, MB' },
  'kafkajs produces, consumes and closes, s': {
    benchmark: 'defaults',
    row: 'kafkajs, s',
    columns: ['samsa, fast', 'Kafka, tuned JVM'],
  },
  'Producing 16 KB batches, MB/s': { benchmark: 'throughput', row: 'produce 16 KB: MB/s' },
  'Fetching 1 MB responses, MB/s': { benchmark: 'throughput', row: '1 MB fetches, MB/s' },
}

const page = readFileSync(PERFORMANCE_PAGE, 'utf8')

/** Returns the cells of the only table in a text, including its header. */
function tableOf(text: string): string[][] {
  const lines: readonly string[] = text.match(/^\|(?! ---).*\|/gm) ?? []
  return lines.map((line) =>
    line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim()),
  )
}

/** Returns the medians with two significant digits, or as integers from 100. */
function figuresOf({ benchmark, row, columns = COLUMNS, divisor = 1 }: Source): string[] {
  const [header, ...rows] = tableOf(readSections(page).get(benchmark)!)
  const cells = rows.find(([name]) => name === row)
  return columns.map((column) => {
    const cell = cells?.[header!.indexOf(column)]
    if (!cell) throw new Error(`The table ${benchmark} has no "${row}" for ${column}`)
    const median = Number.parseFloat(cell) / divisor
    return Math.round(median) >= 100 ? median.toFixed(0) : median.toPrecision(2)
  })
}

t.test('the performance page has the markers of the benchmark summary', async (t) => {
  t.doesNotThrow(() => checkMarkers(page, PAGE_SECTIONS))
})

t.test("the README's figures are those of the performance page", async (t) => {
  const sections = readFileSync('README.md', 'utf8').split(/^## /m)
  const [header, ...rows] = tableOf(sections.find((text) => text.startsWith('Performance'))!)
  const expected = Object.entries(HEADLINES).map(([name, source]) => [name, ...figuresOf(source)])
  t.strictSame(header!.slice(1), COLUMNS)
  t.strictSame(rows, expected)
})
