// The rows of the benchmark `data` for `samsa clone`, and for loading its result.

import { rmSync } from 'node:fs'
import { type Build, starterOf } from '../../support/brokers.ts'
import type { Figures } from '../../support/report.ts'
import { run, time } from '../../support/shell.ts'

export const CLONE_ROW = 'clone (kcat -J), s'

interface CloneSetup {
  readonly build: Build
  readonly count: number
  readonly path: (name: string) => string
  /** Runs a command against the broker that has the topic. */
  readonly samsa: (...args: string[]) => Promise<string>
}

/** A clone and a start call fsync, which would also wait for the files of other tasks. */
const flushEarlierWrites = (): Promise<string> => run('sync')

/** Loading is the time that the seed adds to a start. The JSON Lines import has the same records. */
export async function measureClone(
  { build, count, path, samsa }: CloneSetup,
  topic: string,
): Promise<Figures> {
  // A baseline can be older than the command.
  if (!(await samsa('clone', '--help').catch(() => '')).includes('samsa clone')) return {}
  const directory = path('clone')
  const timeStart = async (...options: string[]): Promise<number> => {
    await flushEarlierWrites()
    const startMs = performance.now()
    const broker = await starterOf(build, ...options)(path('loaded'))
    const seconds = (performance.now() - startMs) / 1000
    await broker.stop()
    rmSync(path('loaded'), { recursive: true })
    return seconds
  }
  await flushEarlierWrites()
  const cloning = await time(async () => {
    const { topics } = JSON.parse(await samsa('clone', directory, '--topics', topic, '--json'))
    if (topics[0].records !== count) throw new Error(`The clone has ${topics[0].records} records`)
  })
  const loading = await timeStart('--seed', directory)
  const empty = await timeStart()
  rmSync(directory, { recursive: true })
  return { [CLONE_ROW]: cloning, 'start with that clone, s': loading, 'start without it, s': empty }
}
