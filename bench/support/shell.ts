import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { text } from 'node:stream/consumers'
import { ENVIRONMENT } from './brokers.ts'
import { killOnExit } from './children.ts'

/** Returns the duration in seconds. */
export async function time(work: () => Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work()
  return (performance.now() - startMs) / 1000
}

export const run = (command: string, ...args: string[]) =>
  outputOf(spawn(command, args, { env: ENVIRONMENT }))

export async function outputOf(child: ChildProcessWithoutNullStreams): Promise<string> {
  killOnExit(child)
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ])
  if (code !== 0) throw new Error(`${child.spawnargs.join(' ')} failed: ${stderr}`)
  return stdout
}

export function requireLines(output: string, expected: number): void {
  const count = output.split('\n').length - 1
  if (count !== expected) throw new Error(`Expected ${expected} records, but found ${count}`)
}
