import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { createInterface } from 'node:readline'
import { spawnTool } from '../../test/support/apache-kafka/apache-kafka.ts'
import { killOnExit } from './children.ts'

/** Reads a topic from its start without a group, and returns the records per second. */
export type BacklogReader = (port: number, topic: string, records: number) => Promise<number>

/** librdkafka stops fetching for up to a second when its queue is full, which would hide the broker. */
const KCAT_SETTINGS = [
  'queued.min.messages=10000000',
  'queued.max.messages.kbytes=2097151',
  'fetch.wait.max.ms=10',
]

/** Times kcat's output of one byte per record, which excludes its startup and shutdown. */
export const readWithKcat: BacklogReader = async (port, topic, records) => {
  const args = [
    ...['-C', '-q', '-b', `127.0.0.1:${port}`, '-t', topic],
    ...['-o', '0', '-c', String(records), '-f', '.'],
    ...KCAT_SETTINGS.flatMap((setting) => ['-X', setting]),
  ]
  const child = killOnExit(spawn('kcat', args, { stdio: ['ignore', 'pipe', 'inherit'] }))
  const start = { received: 0, atMs: performance.now() }
  const progress: (typeof start)[] = []
  let received = 0
  child.stdout.on('data', ({ length }: Buffer) => {
    received += length
    progress.push({ received, atMs: performance.now() })
  })
  await once(child, 'close')
  if (received !== records) throw new Error(`kcat read ${received} of ${records} records`)
  // kcat flushes the last chunk when it exits. A smoke test has too few chunks to exclude any.
  const [from, to] =
    progress.length > 2 ? [progress[0]!, progress.at(-2)!] : [start, progress.at(-1)!]
  return ((to.received - from.received) / (to.atMs - from.atMs)) * 1000
}

/** The Java consumer in one JVM for all reads, so that startup and compilation are not measured. */
export class JavaConsumer {
  readonly #child = killOnExit(
    spawnTool({ mainClass: 'bench/support/load/BacklogConsumer.java' }, [], []),
  )
  readonly #lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]()

  constructor() {
    this.#child.stderr.pipe(process.stderr)
  }

  readonly read: BacklogReader = async (port, topic, records) => {
    this.#child.stdin.write(`${port} ${topic} ${records}\n`)
    const { done, value } = await this.#lines.next()
    if (done) throw new Error('The Java consumer exited')
    return records / Number(value)
  }

  close(): void {
    this.#child.kill()
  }
}
