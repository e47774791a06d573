import type { Lab } from '../../labs/lab.js'
import type { Environment } from '../environment.js'
import { inputLines } from '../input-lines.js'
import { isStdinTerminal, isStdoutTerminal } from '../terminal.js'
import { suggestion, UsageError } from '../usage.js'
import type { CommandContext, CommandForm, CommandOutput } from './command.js'
import { table } from './table.js'

export const labCommands: readonly CommandForm[] = [
  {
    words: 'lab',
    args: ['[LAB]'],
    help: 'List experiments that show how Kafka works, or run one on a temporary cluster',
    options: { 'no-wait': { help: 'Do not wait for Enter between steps' } },
    run: async (call) => {
      const [name] = call.args
      // Loaded on demand, because other commands do not need them.
      const { labs } = await import('../../labs/index.js')
      if (name === undefined) return list(labs)
      const lab = labs.find((each) => each.name === name)
      if (lab !== undefined) return run(lab, call)
      const names = labs.map((each) => each.name)
      throw new UsageError(`unknown lab '${name}'${suggestion(name, names)}`)
    },
  },
]

function list(labs: readonly Lab[]): CommandOutput {
  const lines = table(
    ['LAB', 'TITLE'],
    labs.map(({ name, title }) => [name, title]),
  )
  return {
    json: { labs: labs.map(({ name, title, summary }) => ({ name, title, shows: summary })) },
    lines: [...lines, '', 'Run one with samsa lab LAB.'],
  }
}

async function run(lab: Lab, { has, print, environment }: CommandContext): Promise<CommandOutput> {
  const { runLab } = await import('../../labs/run-lab.js')
  if (has('json')) {
    const { Reporter } = await import('../../labs/report.js')
    const reporter = new Reporter()
    await runLab(lab, reporter)
    return { json: reporter.report, lines: [] }
  }
  const { colours, plain, terminalNarrator } = await import('../lab-narrator.js')
  const isInteractive = isStdinTerminal() && isStdoutTerminal() && !has('no-wait')
  const paint = hasColours(environment) ? colours : plain
  await runLab(
    lab,
    terminalNarrator({ print, paint, enter: isInteractive ? enterPressed() : undefined }),
  )
  return { json: undefined, lines: ['Done. Each ✓ was checked on a running cluster.'] }
}

/** https://no-color.org */
const hasColours = ({ NO_COLOR }: Environment): boolean => isStdoutTerminal() && !NO_COLOR

function enterPressed(): () => Promise<void> {
  const lines = inputLines()
  return async () => {
    await lines.next()
  }
}
