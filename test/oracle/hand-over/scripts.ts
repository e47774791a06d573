import { chmodSync, mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { java, shortLivedJvmFlags, tools } from '../../support/apache-kafka/apache-kafka.js'
import { MAIN } from '../../support/samsa-command.js'

const HEAP = '350m'

/**
 * Puts the commands into a folder that the pages of the docs take for granted: `samsa`, and the scripts of
 * Apache Kafka's download, which do the same with the jars that are here.
 *
 * @param pids file with the process ids of the servers that these start
 * @returns the folder
 */
export function commandsIn(directory: string, pids: string): string {
  const bin = join(directory, 'bin')
  mkdirSync(bin)
  const add = (name: string, ...lines: readonly string[]) => {
    writeFileSync(join(bin, name), ['#!/bin/bash', ...lines, ''].join('\n'))
    chmodSync(join(bin, name), 0o755)
  }
  const words = (...all: readonly string[]) => all.map((word) => `'${word}'`).join(' ')
  const running = (mainClass: string, heap: string) =>
    words('java', ...shortLivedJvmFlags(), ...java(mainClass, 'warn', heap))
  add('samsa', `exec ${words(process.execPath, MAIN)} "$@"`)
  for (const [name, mainClass] of Object.entries(tools)) {
    add(`kafka-${name}.sh`, `exec ${running(mainClass, '256m')} "$@"`)
  }
  add(
    'kafka-server-start.sh',
    '[ "$1" = -daemon ] && shift',
    `nohup ${running('kafka.Kafka', HEAP)} "$@" >> server.log 2>&1 < /dev/null &`,
    `echo $! | tee -a ${words(pids)} > server.pid`,
  )
  // The one of the machine that it is run on, which has a folder of its own here.
  add(
    'kafka-server-stop.sh',
    'pid=$(cat server.pid)',
    'ps -ww -o args= -p "$pid" | grep -q kafka.Kafka && kill "$pid"',
  )
  return bin
}
