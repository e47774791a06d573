import { shellQuote } from '../../../src/util/shell-quote.ts'
import type { Files } from '../../support/files.ts'
import { ciOrSoak } from '../../support/soak.ts'

const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** The callers of a command. Those with a next step create the file `continued` in it. */
export const CALLERS = {
  direct: (command: string[]) => ({ command, files: {} }),
  bash: (command: string[]) => ({
    command: ['bash', 'script.sh'],
    files: { 'script.sh': `${line(command)}\n: > continued\n` },
  }),
  nohup: (command: string[]) => ({ command: ['nohup', ...command], files: {} }),
  timeout: (command: string[]) => ({ command: ['timeout', '300', ...command], files: {} }),
  make: (command: string[]) => ({
    command: ['make', '-s'],
    files: { Makefile: `all:\n\t-${line(command).replaceAll('$', '$$$$')}\n\t: > continued\n` },
  }),
  npm: (command: string[]) => ({
    command: ['npm', 'run', '--silent', '--no-update-notifier', 'job'],
    files: {
      'package.json': JSON.stringify({ scripts: { job: `${line(command)}; : > continued` } }),
    },
  }),
} satisfies Record<string, (command: string[]) => { command: string[]; files: Files }>

const line = (command: string[]) => command.map((word) => shellQuote(word)).join(' ')

export interface Situation {
  readonly signal: (typeof SIGNALS)[number]
  /** The job's first process, its group, or its terminal, where the user types Ctrl-C or closes it. */
  readonly target: 'process' | 'group' | 'terminal'
  readonly hasTerminal: boolean
  readonly times: number
  readonly caller: keyof typeof CALLERS
}

export const describeSituation = ({ signal, target, hasTerminal, times, caller }: Situation) =>
  `${caller}, ${times} ${signal} to the ${target}, ${hasTerminal ? 'with' : 'without'} a terminal`

/** Tests whether samsa must assume nohup, which a Node program cannot detect. */
export const isHangupIgnored = ({ signal, hasTerminal, caller }: Situation) =>
  signal === 'SIGHUP' && (!hasTerminal || caller === 'nohup')

function* allSituations(): Generator<Situation> {
  for (const caller of Object.keys(CALLERS) as Situation['caller'][]) {
    for (const signal of SIGNALS) {
      for (const times of [1, 2]) {
        for (const target of ['process', 'group'] as const) {
          for (const hasTerminal of [false, true])
            yield { signal, target, hasTerminal, times, caller }
        }
        if (signal !== 'SIGTERM')
          yield { signal, target: 'terminal', hasTerminal: true, times, caller }
      }
    }
  }
}

/**
 * Pairs each situation with two subjects in turn. CI runs one pair per subject. `SIGNAL_ROTATION=N` selects other
 * pairs.
 */
export function cases<T>(subjects: readonly T[]): [Situation, T][] {
  const rotation = Number(process.env.SIGNAL_ROTATION ?? 0)
  const situations = [...allSituations()]
  const subjectAt = (at: number) => subjects[(at + rotation) % subjects.length]!
  // The step is a prime, so that the sample varies in every dimension.
  const sample = subjects.map((_, at): [Situation, T] => [
    situations[(37 * at + 32) % situations.length]!,
    subjectAt(at),
  ])
  const all = situations.flatMap((situation, at): [Situation, T][] => [
    [situation, subjectAt(2 * at)],
    [situation, subjectAt(2 * at + 1)],
  ])
  return ciOrSoak(sample, all)
}
