// The tasks of the benchmark `data` that read Avro and Protobuf.

import { readFileSync, writeFileSync } from 'node:fs'
import { resolve } from 'node:path'
import { shellQuote } from '../../../src/util/shell-quote.ts'
import type { Figures } from '../../support/report.ts'
import { requireLines, time } from '../../support/shell.ts'
import type { KcatTasks } from './kcat.ts'

const SCRIPT = resolve('bench/support/baselines/decode-values.cjs')
const PROTO = `syntax = "proto3";
message Event { int64 id = 1; string customer = 2; string status = 3; double total = 4; string at = 5; }`
const WANTED_ID = 777
const FORMATS = [
  { name: 'Avro', topic: 'avro', file: 'event.avsc', peer: 'avsc' },
  { name: 'Protobuf', topic: 'protobuf', file: 'event.proto', peer: 'protobufjs' },
]

export async function prepareSchemaTopics(tasks: KcatTasks): Promise<void> {
  writeFileSync(tasks.events.path('event.proto'), PROTO)
  for (const { topic, file } of FORMATS) {
    await tasks.run(`samsa schemas register ${topic} ${file}`)
    await tasks.run(`samsa import ${topic} events.jsonl --value-subject ${topic}`)
  }
}

export async function measureSchemaTasks(
  tasks: KcatTasks,
  tool: 'samsa' | 'peer',
): Promise<Figures> {
  const figures: Record<string, number> = {}
  const measure = async (name: string, command: string, lines: number): Promise<void> => {
    figures[`${name}, s`] = await time(() => tasks.run(`${command} > out`))
    requireLines(readFileSync(tasks.events.path('out'), 'latin1'), lines)
  }
  for (const { name, topic, file, peer } of FORMATS) {
    const script = [process.execPath, SCRIPT, file].map(shellQuote).join(' ')
    const [command, filter] =
      tool === 'samsa'
        ? [`samsa records ${topic} -f '%s\\n'`, `--filter id=${WANTED_ID}`]
        : [`consume -t ${topic} -f '%R%s' | ${script}`, String(WANTED_ID)]
    await measure(`print ${name} (kcat and ${peer})`, command, tasks.events.count)
    await measure(`filter ${name} (the same)`, `${command} ${filter}`, 1)
  }
  return figures
}
