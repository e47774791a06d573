import { readFileSync } from 'node:fs'
import { t } from '#tap'
import { CASES, rowNames } from '../../bench/benchmarks/growth/cases.ts'
import { EXCLUSIONS } from '../../bench/benchmarks/growth/exclusions.ts'
import { TOOL_NAMES } from '../../src/tools/cli/kafka-tools/run.ts'
import { COMMAND_NAMES, loadDefinition } from '../../src/tools/cli/program.ts'
import { consoleRoutes } from '../../src/tools/console/server/console-handler.ts'
import type { ProblemMonitor } from '../../src/tools/diagnostics/diagnosis/report/monitor.ts'
import { controlRoutes } from '../../src/tools/embedded/control/control-handler.ts'

async function commands(): Promise<string[]> {
  const definitions = await Promise.all(COMMAND_NAMES.map(loadDefinition))
  return definitions
    .flatMap(({ forms }) => forms.map(({ words }) => words))
    .flatMap((words) => (words === 'tool' ? TOOL_NAMES.map((name) => `tool ${name}`) : words))
    .map((words) => `samsa ${words}`)
}

/** Returns the functions and methods in the API reference, which is generated from the published types. */
function apiCalls(): string[] {
  const sections = readFileSync('docs/reference/api.md', 'utf8').split(/^### /m).slice(1)
  return sections.flatMap((section) => {
    const [name] = section.split('\n', 1)
    if (section.includes(`function ${name}(`)) return `api ${name}`
    const methods = section.matchAll(/^- `(?!constructor)(\w+)[(<]/gm)
    return [...methods].map(([, method]) => `api ${name}.${method}`)
  })
}

function routes(): string[] {
  // Only the handlers use the monitor.
  const tables = { control: controlRoutes(), console: consoleRoutes({} as ProblemMonitor) }
  return Object.entries(tables).flatMap(([kind, table]) =>
    table.map(({ method, path }) => `${kind} ${method} ${path}`),
  )
}

const without = (all: readonly string[], others: readonly string[]): string[] =>
  all.filter((entry) => !others.includes(entry))

t.test('the growth benchmark times or excludes every entry point', async (t) => {
  const entries = [...(await commands()), ...apiCalls(), ...routes()]
  const timed = CASES.map(({ entry }) => entry)
  const excluded = Object.values(EXCLUSIONS).flat()
  t.strictSame(
    without(entries, [...timed, ...excluded]),
    [],
    'add these to a table of cases in bench/benchmarks/growth, or to exclusions.ts',
  )
  t.strictSame(without([...timed, ...excluded], entries), [], 'every listed entry point exists')
  t.strictSame(without(excluded, timed), excluded, 'none is both timed and excluded')
})

t.test('the rows of the growth benchmark have distinct names', async (t) => {
  const names = rowNames(false)
  t.strictSame([...new Set(names)], names)
})
