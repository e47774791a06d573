import { execFile } from 'node:child_process'
import { join } from 'node:path'
import { promisify } from 'node:util'
import type { Benchmark } from '../support/benchmark.ts'
import { ENVIRONMENT } from '../support/brokers.ts'
import { runRounds } from '../support/rounds.ts'

export const EMPTY_PROGRAM = 'empty Node program'

/** The first command creates the topic. */
const COMMANDS: Readonly<Record<string, readonly string[]>> = {
  produce: ['produce', 'orders', 'a'],
  records: ['records', 'orders'],
  topics: ['topics'],
  groups: ['groups'],
  'completing a command': ['completion', 'line', 'samsa to'],
  'completing a topic': ['completion', 'line', 'samsa topics describe or'],
  '--version': ['--version'],
}

interface Program {
  readonly name: string
  commandLine(args: readonly string[]): readonly string[]
}

/** Measures short commands from their second run on, with a compile cache that no broker has filled. */
export const shortCommands: Benchmark = async (options) => {
  const { builds, directory, starters } = options
  const programs: Program[] = builds.map(({ name, command, dist }) => ({
    name,
    commandLine: (args) => [...(dist === undefined ? [] : [process.execPath]), command, ...args],
  }))
  programs.push({ name: EMPTY_PROGRAM, commandLine: () => [process.execPath, '-e', '0'] })
  const broker = await starters[0]!(join(directory, 'broker'))
  const env = {
    ...ENVIRONMENT,
    XDG_CACHE_HOME: join(directory, 'cache'),
    SAMSA_BOOTSTRAP: `localhost:${broker.port}`,
  }
  try {
    await runRounds(programs, options, async ({ commandLine }) => {
      const figures: Record<string, number> = {}
      for (const [label, args] of Object.entries(COMMANDS)) {
        const [file, ...rest] = commandLine(args)
        const startedMs = performance.now()
        await promisify(execFile)(file!, rest, { cwd: directory, env })
        figures[`${label}, ms`] = performance.now() - startedMs
      }
      return figures
    })
  } finally {
    await broker.stop()
  }
}
