import { once } from 'node:events'
import { spawnTool, type Tool } from '../../support/apache-kafka/apache-kafka.ts'
import { until } from '../../support/until.ts'
import type { Session } from './session.ts'

export const RECORDS = 20

/** Records with keys in a new topic `a`. */
export async function write(s: Session, partitions = 2): Promise<void> {
  await s.run('topics', ['--create', '--topic', 'a', '--partitions', `${partitions}`])
  const parsed = ['--reader-property', 'parse.key=true', '--reader-property', 'key.separator=:']
  const lines = Array.from({ length: RECORDS }, (_, i) => `key-${i % 5}:value ${i}\n`)
  await s.run('console-producer', ['--topic', 'a', ...parsed], { input: lines.join('') })
}

/** Runs the callback while the group has one active member. */
export async function whileReading(
  s: Session,
  tool: Tool,
  args: readonly string[],
  request: () => Promise<void>,
): Promise<void> {
  const consumer = spawnTool(tool, [
    ...['--bootstrap-server', s.subject.bootstrapServers, '--topic', 'a', '--group', 'g'],
    ...args,
  ])
  const ended = once(consumer, 'close')
  let read = ''
  consumer.stdout.setEncoding('utf8').on('data', (text: string) => {
    read += text
  })
  try {
    await until(() => read.split('\n').length > RECORDS, 'records', 60_000)
    await request()
  } finally {
    consumer.kill('SIGTERM')
    await ended
  }
}
