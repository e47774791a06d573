import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Teardown, temporaryDirectory } from '../../support/teardown.ts'

const HOME = process.env.SAMSA_TEST_CONNECT ?? ''
/** JVM flags that halve the CPU time of startup. */
const QUICK_START = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC', '-Xshare:auto']

export type Properties = Readonly<Record<string, string | number | boolean>>

/** One of the programs of Kafka Connect, with its log. */
export interface Program {
  readonly process: ChildProcess
  log(): string
  stop(signal: NodeJS.Signals): Promise<void>
}

/** Starts `mainClass` with a properties file, and kills it on teardown. */
export function startProgram(t: Teardown, mainClass: string, properties: Properties): Program {
  const directory = temporaryDirectory(t)
  const file = join(directory, 'program.properties')
  const lines = Object.entries(properties).map(([name, value]) => `${name}=${value}\n`)
  writeFileSync(file, lines.join(''))
  const logFile = join(directory, 'log')
  const output = openSync(logFile, 'a')
  const args = [
    ...QUICK_START,
    ...['-Xmx512m', `-Djava.io.tmpdir=${directory}`, '-cp', join(HOME, '*'), mainClass, file],
  ]
  const child = spawn('java', args, { stdio: ['ignore', output, output] })
  closeSync(output)
  const stop = async (signal: NodeJS.Signals) => {
    if (child.exitCode !== null || child.signalCode !== null) return
    const ended = once(child, 'exit')
    child.kill(signal)
    await ended
  }
  t.teardown(() => stop('SIGKILL'))
  return { process: child, log: () => readFileSync(logFile, 'utf8'), stop }
}

/** Returns a log's stack traces, each with its preceding line. */
export function stackTraces(log: string): string[] {
  const lines = log.split('\n')
  return lines.filter((line, at) => /^\s+at /.test(line) || /^\s+at /.test(lines[at + 1] ?? ''))
}
