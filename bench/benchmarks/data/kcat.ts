// The tasks of the benchmark `data` that kcat can do too, on topics with several partitions.

import { readFileSync } from 'node:fs'
import { shellQuote } from '../../../src/util/shell-quote.ts'
import type { Build } from '../../support/brokers.ts'
import { createTopic, deleteTopic } from '../../support/load/requests.ts'
import { firstPartitions, trackEndOffsets } from '../../support/load/verify.ts'
import type { Figures } from '../../support/report.ts'
import { requireLines, run, time } from '../../support/shell.ts'

const PARTITIONS = 6
/** By default, kcat waits 500 ms at the end of a partition, and 1 s whenever its queue is full. */
export const KCAT_READ_OPTIONS = '-q -X queued.min.messages=10000000 -X fetch.wait.max.ms=10'
const KCAT_WRITE_OPTIONS = '-X enable.idempotence=true -X queue.buffering.max.messages=2000000'
const HEADERS = '-H source=bench -H trace-id=4bf92f3577b34da6'

export type Tool = 'samsa' | 'kcat'

/** Shell commands that write all events to the topic `out`, or a line for each to the file `out`. */
const TASKS: Readonly<Record<string, Readonly<Record<Tool, string>>>> = {
  produce: {
    samsa: 'cat events.jsonl | samsa produce out',
    kcat: 'cat events.jsonl | produce -t out',
  },
  'produce with keys and headers': {
    samsa: `cat keyed.txt | samsa produce out -K '|' ${HEADERS}`,
    kcat: `cat keyed.txt | produce -t out -K '|' ${HEADERS}`,
  },
  'import --key-field': {
    samsa: 'samsa import out events.jsonl --key-field customer',
    kcat: "produce -t out -K '|' < keyed.txt",
  },
  consume: {
    samsa: 'samsa consume keyed --exit > out',
    kcat: 'consume -t keyed > out',
  },
  'consume zstd with headers': {
    samsa: "samsa consume compressed --exit -f '%k %h %s\\n' > out",
    kcat: "consume -t compressed -f '%k %h %s\\n' > out",
  },
  'consume --json': {
    samsa: 'samsa consume keyed --exit --json > out',
    kcat: 'consume -t keyed -J > out',
  },
  resend: {
    samsa: 'samsa resend keyed --to out',
    kcat: "consume -t keyed -K '|' | produce -t out -K '|'",
  },
}

export interface Events {
  readonly count: number
  readonly path: (name: string) => string
}

export class KcatTasks {
  private readonly build: Build
  private readonly port: number
  readonly events: Events

  constructor(build: Build, port: number, events: Events) {
    this.build = build
    this.port = port
    this.events = events
  }

  /** Fills the topics that the tasks read. */
  static async prepare(build: Build, port: number, events: Events): Promise<KcatTasks> {
    const tasks = new KcatTasks(build, port, events)
    await createTopic(port, 'keyed', PARTITIONS)
    await createTopic(port, 'compressed', PARTITIONS, 1, undefined, { 'compression.type': 'zstd' })
    await tasks.run("samsa produce keyed -K '|' < keyed.txt")
    await tasks.run(`samsa produce compressed -K '|' ${HEADERS} < keyed.txt`)
    return tasks
  }

  async measure(tool: Tool): Promise<Figures> {
    const { port, events } = this
    const figures: Record<string, number> = {}
    for (const [name, { [tool]: command }] of Object.entries(TASKS)) {
      await createTopic(port, 'out', PARTITIONS)
      const verifyStored = await trackEndOffsets(firstPartitions(port, 'out', PARTITIONS))
      figures[`${name} (kcat), s`] = await time(() => this.run(command))
      if (command.endsWith('> out'))
        requireLines(readFileSync(events.path('out'), 'latin1'), events.count)
      else await verifyStored(events.count)
      await deleteTopic(port, 'out')
    }
    return figures
  }

  /** Runs a shell command that can use `samsa`, and kcat as `produce` and `consume`. */
  run(command: string): Promise<string> {
    const { build, port, events } = this
    const program = build.dist === undefined ? [build.command] : [process.execPath, build.command]
    const address = `-b 127.0.0.1:${port}`
    const script = [
      `samsa() { ${program.map(shellQuote).join(' ')} "$@" ${address}; }`,
      `produce() { kcat -P ${address} ${KCAT_WRITE_OPTIONS} "$@"; }`,
      `consume() { kcat -C ${address} -c ${events.count} ${KCAT_READ_OPTIONS} "$@"; }`,
      `cd ${shellQuote(events.path('.'))}`,
      command,
    ]
    return run('sh', '-ec', script.join('\n'))
  }
}
