import { type Chapter, type Lab, resolveSettings, type Settings } from '../../../labs/lab.ts'
import {
  type CommandContext,
  type CommandForm,
  type CommandOutput,
  withOptions,
} from '../../context/command.ts'
import type { Flag, Value } from '../../parsing/options.ts'
import { suggestion, UsageError } from '../../parsing/usage.ts'
import { inputLines } from '../../terminal/input-lines.ts'
import { paintFor } from '../../terminal/paint.ts'
import { table } from '../../terminal/table.ts'
import { isStdinTerminal, isStdoutTerminal } from '../../terminal/terminal.ts'

export const labCommands: readonly CommandForm[] = [
  withOptions({
    words: 'lab',
    args: ['[LAB]'],
    help: 'List experiments that show how Kafka works, or run one on a temporary cluster',
    options: {
      'no-wait': { help: 'Do not wait for Enter between steps' },
      set: { value: 'NAME=VALUE', help: 'Change a setting of the lab', multiple: true },
    },
    run: async (call) => {
      const [name] = call.args
      // Loaded on demand, because other commands do not need them.
      const { course } = await import('../../../labs/terminal/index.ts')
      if (name === undefined && call.isGiven('set'))
        throw new UsageError('--set requires a lab name')
      if (name === undefined) return list(course)
      const labs = course.flatMap((chapter) => chapter.labs)
      const lab = labs.find((each) => each.name === name)
      if (lab !== undefined) return run(lab, call)
      const names = labs.map((each) => each.name)
      throw new UsageError(`unknown lab '${name}'${suggestion(name, names)}`)
    },
  }),
]

function list(course: readonly Chapter<Lab>[]): CommandOutput {
  const labs = course.flatMap(({ title: chapter, labs }) =>
    labs.map(({ name, title, summary: shows, settings }) => ({
      name,
      title,
      shows,
      chapter,
      settings,
    })),
  )
  const lines = table(
    ['LAB', 'TITLE', 'CHAPTER'],
    labs.map(({ name, title, chapter }) => [name, title, chapter]),
  )
  return { json: { labs }, lines: [...lines, '', 'Run one with samsa lab LAB.'] }
}

function parseSettings(lab: Lab, pairs: readonly string[]): Settings {
  const given = pairs.map((pair) => {
    const at = pair.indexOf('=')
    if (at < 1) throw new UsageError(`--set expects NAME=VALUE, got '${pair}'`)
    return [pair.slice(0, at), pair.slice(at + 1)]
  })
  try {
    return resolveSettings(lab, Object.fromEntries(given))
  } catch (error) {
    throw new UsageError((error as RangeError).message)
  }
}

async function run(
  lab: Lab,
  call: CommandContext<{ set: Value; 'no-wait': Flag }>,
): Promise<CommandOutput> {
  const { has, print, environment } = call
  const settings = parseSettings(lab, call.values('set'))
  const { runLab } = await import('../../../labs/run-lab.ts')
  if (has('json')) {
    const { Reporter } = await import('../../../labs/report.ts')
    const reporter = new Reporter()
    await runLab(lab, reporter, settings)
    return { json: reporter.report, lines: [] }
  }
  const { terminalNarrator } = await import('./lab-narrator.ts')
  const isInteractive = isStdinTerminal() && isStdoutTerminal() && !has('no-wait')
  const paint = paintFor(isStdoutTerminal(), environment)
  await runLab(
    lab,
    terminalNarrator({ print, paint, enter: isInteractive ? enterPressed() : undefined }),
    settings,
  )
  return { json: undefined, lines: ['Done. Each ✓ was checked on a running cluster.'] }
}

function enterPressed(): () => Promise<string> {
  const lines = inputLines()
  return async () => {
    const { done, value } = await lines.next()
    return done ? '' : `${value[0]}`
  }
}
