import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { MAIN } from '../samsa-command.ts'
import { java, shortLivedJvmFlags, tools } from './apache-kafka.ts'

const HEAP = '350m'

/**
 * Creates the commands that the documentation expects on the PATH: `samsa`, and equivalents of Apache
 * Kafka's shell scripts that use the installed jars.
 *
 * @param main the script of `samsa`
 * @returns the directory of the commands
 */
export function createCommands(directory: string, main = MAIN): string {
  const bin = join(directory, 'bin')
  mkdirSync(bin)
  const add = (name: string, ...lines: readonly string[]) => {
    writeFileSync(join(bin, name), ['#!/bin/bash', ...lines, ''].join('\n'))
    chmodSync(join(bin, name), 0o755)
  }
  const quote = (...all: readonly string[]) => all.map((word) => `'${word}'`).join(' ')
  const javaCommand = (mainClass: string, heap: string) =>
    quote('java', ...shortLivedJvmFlags(), ...java(mainClass, 'warn', heap))
  add('samsa', `exec ${quote(process.execPath, main)} "$@"`)
  for (const [name, mainClass] of Object.entries(tools)) {
    add(`kafka-${name}.sh`, `exec ${javaCommand(mainClass, '256m')} "$@"`)
  }
  add(
    'kafka-server-start.sh',
    '[ "$1" = -daemon ] && shift',
    `nohup ${javaCommand('kafka.Kafka', HEAP)} "$@" >> server.log 2>&1 < /dev/null &`,
    'echo $! > server.pid',
  )
  // Stop only the server of the simulated machine, which is the working directory.
  add(
    'kafka-server-stop.sh',
    'pid=$(cat server.pid)',
    'ps -ww -o args= -p "$pid" | grep -q kafka.Kafka && kill "$pid"',
  )
  return bin
}
