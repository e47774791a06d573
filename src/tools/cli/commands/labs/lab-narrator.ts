import type { Bar, Dump, Finding, Row } from '../../../labs/finding.ts'
import { diagramPage, type Lab, type Prediction } from '../../../labs/lab.ts'
import type { Override } from '../../../labs/overrides.ts'
import type { Narrator } from '../../../labs/run-lab.ts'
import type { Paint } from '../../terminal/paint.ts'
import { table } from '../../terminal/table.ts'
import { wrapText } from '../../terminal/terminal.ts'

export interface NarratorOptions {
  readonly print: (line: string) => void
  readonly paint: Paint
  /** Resolves with the next line that the user enters; undefined in non-interactive runs. */
  readonly enter: (() => Promise<string>) | undefined
}

/** Creates a narrator that prints a lab's steps and findings. */
export function terminalNarrator(options: NarratorOptions): Narrator {
  const { print, paint, enter } = options
  const printParagraph = (lines: readonly string[]): void => {
    for (const line of lines) print(line)
    print('')
  }
  let consoleUrl: string | undefined
  let lab: Lab
  let predicted: string | undefined
  let base: readonly Override[] = []
  const printed = new Set<string>()
  return {
    onStart(started, { cluster }, settings) {
      lab = started
      printParagraph([paint.title(lab.title)])
      for (const paragraph of lab.introduction) printParagraph(wrapText(paragraph, WIDTH))
      printParagraph(Object.entries(settings).map(([name, value]) => `Setting: ${name}=${value}`))
      consoleUrl = lab.topics.length > 0 ? cluster.consoleUrl : undefined
      if (consoleUrl !== undefined) printParagraph([`Watch it in the console: ${consoleUrl}`])
    },
    onStep({ narration, consolePage = diagramPage(lab) }, { number, of }) {
      const head = `${number}/${of} `
      const [first = '', ...others] = wrapText(narration, WIDTH - head.length)
      const lines = [
        paint.title(head) + first,
        ...others.map((line) => ' '.repeat(head.length) + line),
      ]
      if (consoleUrl !== undefined) {
        lines.push(`${' '.repeat(head.length)}${consoleUrl}#/${consolePage}`)
      }
      printParagraph(lines)
    },
    async predict(prediction) {
      predicted = await ask(prediction, options)
      print('')
    },
    onOverrides(overrides) {
      base = overrides.filter(({ isBase }) => isBase)
      const added = overrides.filter((each) => !each.isBase && !printed.has(JSON.stringify(each)))
      for (const each of added) printed.add(JSON.stringify(each))
      if (added.length > 0) printParagraph(overridesText('Settings', added, paint))
    },
    onFindings(findings) {
      for (const finding of findings) printParagraph(findingText(finding, paint, predicted))
    },
    async pause(isLast) {
      if (isLast) printParagraph(overridesText('Base settings of the labs', base, paint))
      if (isLast) printParagraph(conclusion(lab, paint))
      if (enter === undefined) return
      print(
        paint.faint(
          isLast ? 'Press Enter to finish.' : 'Press Enter to continue, or Ctrl-C to quit.',
        ),
      )
      await enter()
    },
  }
}

/** Prints a question. @returns the user's choice; undefined if the question is skipped */
async function ask(
  { question, choices }: Prediction,
  { print, paint, enter }: NarratorOptions,
): Promise<string | undefined> {
  const lines = wrapText(`Predict: ${question}`, WIDTH - INDENT.length)
  const listed = choices.map((choice, at) => `${INDENT}${letter(at)}) ${choice}`)
  for (const line of indented([...lines, ...listed])) print(line)
  if (enter === undefined) return undefined
  for (;;) {
    print(paint.faint(`Type a letter from a to ${letter(choices.length - 1)}, or Enter to skip.`))
    const typed = (await enter()).trim().toLowerCase()
    const chosen = choices.find((choice, at) => [letter(at), choice.toLowerCase()].includes(typed))
    if (chosen !== undefined || typed === '') return chosen
  }
}

const letter = (index: number): string => String.fromCharCode('a'.charCodeAt(0) + index)

const overridesText = (title: string, overrides: readonly Override[], paint: Paint) =>
  [
    `${title} that differ from Kafka's defaults:`,
    ...overrides.flatMap(({ scope, name, value, kafkaDefault }) =>
      indented(
        wrapText(
          `${scope}: ${name}=${value} (Kafka: ${kafkaDefault ?? 'none'})`,
          WIDTH - INDENT.length,
        ),
      ),
    ),
  ].map(paint.faint)

const conclusion = ({ name, summary, settings, links }: Lab, paint: Paint): readonly string[] => [
  paint.title('Summary'),
  ...wrapText(summary, WIDTH),
  '',
  paint.title(`Run it again with samsa lab ${name} --set NAME=VALUE`),
  ...settings.flatMap((each) => [
    `  ${each.name}: ${each.values.join(', ')}`,
    `    ${each.description}`,
  ]),
  '',
  paint.title("Kafka's documentation"),
  ...indented(links.map(({ url }) => url)),
]

/** The width of a standard terminal. */
const WIDTH = 80
const INDENT = '  '
const HEX_WIDTH = 23
const MAX_BAR = 40
const SEPARATOR = ' │ '

/** Renders a finding for the terminal. */
function findingText(finding: Finding, paint: Paint, predicted?: string): readonly string[] {
  if ('text' in finding) return indented(wrapText(finding.text, WIDTH - INDENT.length))
  if ('answer' in finding) {
    const verdict =
      predicted === finding.answer ? 'as you predicted' : `you predicted: ${predicted}`
    const line = `Answer: ${finding.answer}${predicted === undefined ? '' : ` (${verdict})`}`
    return indented(wrapText(line, WIDTH - INDENT.length).map(paint.title))
  }
  if ('table' in finding) {
    const [names, ...lines] = table(finding.table.names, finding.table.rows)
    return indented([paint.faint(names!), ...lines])
  }
  if ('dump' in finding)
    return indented([paint.faint(finding.dump.title), ...dumpText(finding.dump)])
  if ('sent' in finding) {
    const { result, mistake } = finding.sent
    return [result, mistake && `Diagnosis: ${mistake}`].flatMap((text) =>
      text ? findingText({ text }, paint) : [],
    )
  }
  if ('rows' in finding) return indented(finding.rows.flatMap((row) => rowText(row, finding.rows)))
  if ('bars' in finding) return indented(finding.bars.map((bar) => barText(bar, finding.bars)))
  const [mark, paintMark] = finding.holds
    ? (['✓', paint.good] as const)
    : (['✗', paint.bad] as const)
  const [first, ...others] = wrapText(finding.claim, WIDTH - INDENT.length - 2)
  return indented([`${paintMark(mark)} ${first}`, ...others.map((line) => `  ${line}`)])
}

const indented = (lines: readonly string[]): readonly string[] =>
  lines.map((line) => (INDENT + line).trimEnd())

const widest = (texts: readonly string[]): number => Math.max(...texts.map(({ length }) => length))

/** Prints the offset, bytes, name and value of each field, with up to eight bytes per line. */
const dumpText = ({ fields }: Dump): readonly string[] =>
  fields.flatMap(({ offset, hex, name, value }) => {
    const [first = '', ...others] = wrapText(hex, HEX_WIDTH)
    const head = `${offset}  `.padStart(5)
    return [
      `${head}${first.padEnd(HEX_WIDTH)}  ${name} = ${value}`,
      ...others.map((line) => ' '.repeat(head.length) + line),
    ]
  })

/** Wraps cells that do not fit, keeping the columns aligned. */
function rowText({ label, cells }: Row, all: readonly Row[]): readonly string[] {
  const labels = widest(all.map((row) => row.label))
  const available = WIDTH - INDENT.length - labels - SEPARATOR.length
  const width = Math.min(available, widest(all.flatMap((row) => ['', ...row.cells])))
  const perLine = Math.max(
    1,
    Math.floor((available + SEPARATOR.length) / (width + SEPARATOR.length)),
  )
  const lines: string[] = []
  for (let at = 0; at === 0 || at < cells.length; at += perLine) {
    const head = (at === 0 ? label : '').padEnd(labels)
    const texts = cells.slice(at, at + perLine).map((cell) => cell.padEnd(width))
    lines.push([head, ...texts].join(SEPARATOR))
  }
  return lines
}

function barText({ label, value }: Bar, all: readonly Bar[]): string {
  const most = Math.max(1, ...all.map((bar) => bar.value))
  const drawn = '█'.repeat(Math.round((value / most) * MAX_BAR)) || (value > 0 ? '▏' : '')
  const count = countText(value).padStart(widest(all.map((bar) => countText(bar.value))))
  return `${label.padEnd(widest(all.map((bar) => bar.label)))}  ${count}  ${drawn}`
}

/** Formats a number as `1,234,567`. */
const countText = (value: number): string =>
  Number.isInteger(value) ? value.toLocaleString('en-US') : value.toFixed(1)
